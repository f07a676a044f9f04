/**
 * The lines that each build runs, so that its answers can be recorded. A line is a command of replab, or a node and a
 * command for its Redis port. A line may change the answers after it, so new lines belong at the end of a tour.
 * The answer to a line must have the same form however busy the machine is.
 */
import type { UpOptions } from '../../../src/app/main/library/index.ts';

export interface Tour {
  readonly up: UpOptions;
  readonly lines: string;
}

export const tours: Readonly<Record<string, Tour>> = {
  'single-leader': {
    up: { nodes: 2, electionTimeout: '1m' },
    lines: `
      version; modes; errors 9; ls; sim --seed 1 --steps 50; lab show leader-follower; lab show none
      put x 1 --as alice; incr visits; cas x 1 2; cas x 1 3; del visits; wait caught-up
      get x --as alice; get x --as alice --read n2; get none --as alice --read n2
      token show alice; token export alice; token import bob as:alice; token clear bob
      status; diff; log; expect '$count(leaders) = 1'; expect '$count(leaders) = 2'
      put x 3 --at n2; get x --read n9; heal f99; token show nobody; set nodes=4; expect-exit 4 kill n9
      n1 COMMAND LIST; n1 INFO; n2 INFO; n1 RL.WHO; n2 RL.WHO; n1 RL.SHARD x; n1 RL.LOG 0 100000
      n1 RL.SESSION carol SEQ 1; n1 RL.PUT y a; n1 RL.LAST; n1 RL.GET y; n1 RL.SCAN 1; n1 RL.INCR y 1; incr y
      n1 RL.INCR z 1; n1 RL.CAS y EXPECT a SET b; n1 RL.DEL y; n2 RL.PUT y c
      load register --ops 40 --clients 1 --rate max --seed 1; load ls; check l1 --as linearizable
      set write-timeout=9s; wait caught-up
      partition n1/n2; put x lost --as alice; promote n2; promote n2 --force; heal; wait leader n2; wait converged
      log --discarded; n1 RL.DISCARDED
      cut n1:n2; isolate n1; link n1:n2 --delay 1ms; skew n1 --offset 1s; limit n1 100/s; disk n1 slow 1ms
      faults; heal; pause n1; resume n1; stop n1; get x --read n1; disk n1 save copy; start n1; wait caught-up
      lost; reset
      url; set; sql 'CREATE TABLE t (id INTEGER PRIMARY KEY)'; n1 RL.SQL 'INSERT INTO t VALUES (1)'
      sql 'SELECT * FROM t'; n1 RL.QUERY 'SELECT * FROM t'; n1 RL.TABLES; n1 RL.CHECKPOINT
      wait caught-up; checkpoint; log --totals; log --cdc --after 0; switchover n2; kill n1; events
      env; url --replicas; trap lose-reply; incr trapped --as-app; wait trapped; lag n1 1ms; reset --empty`,
  },
  'multi-leader': {
    up: { mode: 'multi-leader', nodes: 2 },
    lines: `
      offline n2; put x 1 --at n1 --as alice; put x 2 --at n2; online n2; wait converged
      edit cart add milk --at n1; n1 RL.EDIT cart add tea; wait converged
      get x; conflicts; status; diff; topology; home x; set; token show alice
      n1 INFO; n1 RL.WHO; n1 RL.GET x; n1 RL.PUT y 1; hints; events`,
  },
  leaderless: {
    up: { mode: 'leaderless', nodes: 2 },
    lines: `
      put x 1 --as alice --w all; put x 2 --as bob --w all; get x --as alice --r all; get x --all
      ring x; hints; repair; wait converged; status; diff; set; token show alice; promote n2
      n1 INFO; n1 RL.WHO; n1 RL.GET x; n1 RL.VERSIONS x; n1 RL.SCANVERSIONS 1; n1 RL.HINTS
      n1 RL.PUT y 1; n1 RL.REMOVE y; del x; events`,
  },
};
