#!/bin/sh
# Sets everything up, and takes a cluster under load through a partition, a crash and a failover.
# On a terminal, this story runs in the background while `replab watch` shows it. Elsewhere it prints a transcript.
set -e
cd "$(dirname "$0")/.."
sh .config/setup.sh
PATH=$PWD/bin:$PATH

story() {
  run put city Oslo
  run wait caught-up
  step 6 'n3 falls behind, its reads get stale' partition n1,n2/n3
  run put city Lima
  # From here on n2 is ahead of n3, so the failover chooses n2.
  run wait caught-up n2
  run get city --at n3
  run status
  step 5 'the leader crashes, and writes are refused' kill leader
  step 5 'the most up-to-date follower takes over' failover
  step 4 'the partition ends, and n3 catches up' heal
  step 3 'the old leader returns as a follower' start
  run wait caught-up
  run status
}

# step SECONDS COMMENT COMMAND...: runs a command, and leaves the viewer time to see its effect.
step() {
  seconds=$1 comment=$2
  shift 2
  if $on_screen; then caption "Demo: replab $*  # $comment"; else printf '\n# %s' "$comment"; fi
  run "$@"
  pause "$seconds"
}

caption() {
  echo "$1" >>"$dir/captions"
}

# Behind the screen, a command may fail because the user has pressed a key, such as x. The story then goes on.
run() {
  echo "  replab $*" >>"$dir/commands"
  if $on_screen; then
    replab "$@" >/dev/null 2>&1 &
    wait $! || echo "    (exited with $?)" >>"$dir/commands"
  else
    printf '\n$ replab %s\n' "$*"
    replab "$@" --quiet 2>>"$dir/errors"
  fi
}

# A shell handles a signal during `wait`, but not while a command runs in the foreground.
pause() {
  $on_screen || return 0
  sleep "$1" &
  wait $!
}

show_on_screen() {
  on_screen=true
  caption 'Demo: clients write to the leader n1, and read from its followers.'
  (
    trap 'kill $! 2>/dev/null || true; wait; exit' TERM HUP
    pause 4
    story
    caption 'The demo is over, and the keys are yours: x, then y, kills a node. q quits.'
  ) &
  # Without the detour over descriptor 3, a background command would read from /dev/null.
  { replab watch --quiet --caption "$dir/captions" <&3 2>>"$dir/errors" & } 3<&0
  wait $!
}

# Runs however the script ends. The cluster goes first, because a closed terminal takes no more output.
finish() {
  status=$?
  set +e
  trap '' INT TERM HUP PIPE
  # The first `jobs` forgets the jobs that have ended, whose process IDs may be in use again.
  jobs >/dev/null
  jobs -p >"$dir/jobs"
  kill $(cat "$dir/jobs") 2>/dev/null
  wait
  replab down >/dev/null 2>&1 && echo '  replab down' >>"$dir/commands"
  commands=$(cat "$dir/commands")
  # After a signal, the message would only say that a command was interrupted.
  [ "$status" -gt 128 ] || cat "$dir/errors" >&2
  rm -r "$dir"

  # After an error, as opposed to a signal, its message stays the last thing on the screen.
  [ "$status" -eq 0 ] || [ "$status" -gt 128 ] || return
  printf '\nThe demo ran these commands:\n\n%s\n' "$commands"
  cat <<'END'

Now do it yourself. In `watch`, l starts a load, and x, then y, kills a node:

  export PATH="$PWD/bin:$PATH"
  replab up
  replab watch

Then take the tour:

  replab lab next --tour
END
}

# No cluster of the user has this name.
export REPLAB_CLUSTER="demo-$$"
dir=$(mktemp -d)
on_screen=false
trap finish EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP PIPE

run up
run load --read follower --background
# Under the same conditions, `replab watch` draws a screen and not lines.
if [ -t 0 ] && [ -t 1 ] && [ "$TERM" != dumb ] && [ "$INK_SCREEN_READER" != true ]; then
  show_on_screen
else
  story
fi
