import { randomInt } from 'node:crypto';
import { retry } from '../fixtures/common.ts';
import { query } from '../fixtures/postgres.ts';
import type { Pair } from '../pair.ts';

export const pair: Pair = {
  bug: 'A blind retry stores a batch of measured durations twice, in a table without a key.',
  schema: 'create table timings (build text, step int, worker text, ms int);',
  async run(hasBug) {
    const steps = Array.from({ length: 12 }, (_, step) => ({
      step,
      worker: `runner-${randomInt(4)}`,
      ms: randomInt(5, 40),
    }));
    await retry(async (attempt) => {
      if (!hasBug && attempt > 1 && (await query("select 1 from timings where build = 'b-17'")).length > 0)
        return;
      await query(
        "insert into timings select 'b-17', * from json_to_recordset($1) as t (step int, worker text, ms int)",
        [JSON.stringify(steps)],
      );
    });
  },
};
