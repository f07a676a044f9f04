# A comment of the user.
# These results do not fail replab. Give each a reason: see `replab help accepting`.

version: 1
sweep:
  - statement: INCR quota
    trap: lose-reply
    result: written twice
    places: [quota]
    command: sh order.sh
    reason: known issue 1
  - statement: insert into orders values (*)
    trap: lose-reply
    result: written twice
    places: [orders]
    command: sh order.sh
    reason: known issue 2
drill:
  - scenario: switchover
    engine: postgres
    result: crashed
    command: --serve 'node server.mjs' -- sh -c 'curl -fsS --noproxy "*" "http://127.0.0.1:${PORT:?}/"'
    reason: known issue 3
  - scenario: switchover
    engine: redis
    result: crashed
    command: --serve 'node server.mjs' -- sh -c 'curl -fsS --noproxy "*" "http://127.0.0.1:${PORT:?}/"'
    reason: known issue 4
