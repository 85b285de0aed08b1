### The story on the home page.

## What just happened. Each text must fit into two lines on a phone.

home-story-no-leader = No leader yet. Which timer will run out first?
home-story-election = { $node } asks the others for their votes.
home-story-leader = { $node } is the leader. Its heartbeats keep the others quiet.
home-story-crashed = { $node } is silent. Which timer will run out first?
home-story-new-leader = { $node } is the leader now. Nothing was lost.
home-story-restarted = All nodes follow { $node } again.
home-story-leader-cut-off = The network is cut. { $node } still leads, but most nodes can’t hear it.
home-story-minority-cut-off = The network is cut, but most nodes still hear the leader.
home-story-two-leaders = Two leaders. Only { $node } can still save data.
home-story-healing = The network works again. { $node } will soon learn about the new leader.
home-story-healed = One leader again. The old one stepped down right away.
# Small print below “Two leaders”.
home-story-check-quorum = Real etcd makes the old leader step down after a second or two (CheckQuorum). That is off here, so you can see both.

## Buttons.

home-story-start = Start
home-story-crash = Crash { $node }
home-story-restart = Bring { $node } back
home-story-cut = Cut the network
home-story-heal = Heal the network
home-story-again = Play it again

## Hints that replace the button while the reader only watches.

home-story-watch-rings = Watch the rings
home-story-watch-votes =
    { $count ->
        [one] { $count } vote to win
       *[other] { $count } votes to win
    }
