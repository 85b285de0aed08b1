// Helpers for widgets and charts in the text: scroll to them, and read what they draw.

import { FRAME_MS, painted, passes } from "./clock.mjs";

/// The place of a widget in the text.
export const widget = (page, name) => page.locator(`[data-widget="${name}"]`);

/// Opens the section that a widget is folded into.
export const unfold = (found) => found.evaluate((section) => section.closest("details")?.setAttribute("open", ""));

/// Scrolls to a widget, as a reader does, and waits until it is loaded.
export async function come(page, name) {
  const found = widget(page, name);
  await unfold(found);
  await found.scrollIntoViewIfNeeded();
  await page.locator(`[data-widget="${name}"][data-state="made"]`).waitFor();
  // A chart learns its size after its first frame.
  await passes(FRAME_MS);
  await painted(page);
  await found.scrollIntoViewIfNeeded();
  return found;
}

/// How many pixels of a chart differ from the first one, and a hash of all pixels.
export const picture = (chart) =>
  chart.locator("canvas").first().evaluate((canvas) => {
    // Read a copy: the chart's own canvas is not set up for reading.
    const copy = new OffscreenCanvas(canvas.width, canvas.height).getContext("2d", { willReadFrequently: true });
    copy.drawImage(canvas, 0, 0);
    const { data } = copy.getImageData(0, 0, canvas.width, canvas.height);
    const dots = new Uint32Array(data.buffer);
    let drawn = 0;
    let hash = 0;
    for (const dot of dots) {
      if (dot !== dots[0]) drawn += 1;
      hash = (hash * 31 + dot) | 0;
    }
    return { drawn, hash, width: canvas.width, height: canvas.height, across: canvas.clientWidth };
  });
