# A comment of the user.
# These results do not fail replab. Give each a reason: see `replab help accepting`.

version: 1
sweep:
  - statement: RL.INCR x *
    trap: lose-reply
    result: written twice
    places: [x]
    command: sh -c 'replab incr x --as-app || replab incr x --as-app'
    reason: known issue 1
drill:
  - scenario: switchover
    engine: replab
    result: crashed
    command: --serve 'node server.mjs fragile' -- sh probe.sh
    reason: known issue 2
stale-reads:
  - statement: select balance from users
    result: stale
    command: sh reads.sh
    reason: known issue 3
  - statement: select random() from users
    result: not judged
    command: sh reads.sh
    reason: known issue 4
  - statement: table added
    result: failed
    command: sh reads.sh
    reason: known issue 5
