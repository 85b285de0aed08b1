// Reloads the page when the course changes, and shows failing lesson claims (`lab site serve`).

const POLL_MS = 300;
const version = /** @type {HTMLElement} */ (document.querySelector("script[data-version]")).dataset.version;

const box = document.createElement("pre");
box.setAttribute("role", "status");
box.style.cssText =
  "position: fixed; z-index: 99; inset: auto 1rem 1rem; max-height: 40vh; margin: 0; padding: 1rem; overflow: auto; " +
  "white-space: pre-wrap; color: #fff; background: #8c1d18; border-radius: 0.5rem; font: 0.875rem/1.5 monospace";

async function poll() {
  const response = await fetch("changes.json").catch(() => undefined);
  // The server may have stopped or be restarting.
  if (!response?.ok) return;
  /** @type {{ version: string, failed: string[] }} */
  const changes = await response.json();
  if (changes.version !== version) location.reload();
  const text = changes.failed.join("\n");
  if (text !== box.textContent) box.textContent = text;
  if (text && !box.isConnected) document.body.append(box);
  if (!text) box.remove();
}

setInterval(() => void poll(), POLL_MS);
