import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { createRng, type Rng } from '../../../../src/lib/rng.ts';
import type { ModeOptions } from '../../../../src/replication/protocol.ts';
import { turn } from '../kit.ts';
import { drawWrite } from './random-sql.ts';
import { createPair, type SqlNode } from './sql-node.ts';
import { testLimitMs } from '../../../support/limits.ts';

const seeds = Number(process.env['REPLAB_SQL_SEEDS'] ?? 1);

test.each<ModeOptions>([
  { log: 'logical', 'page-size': 'n2=1024' },
  { log: 'statement', 'replace-values': 'on' },
  { log: 'wal', 'page-size': '512' },
  { log: 'trigger' },
  { log: 'trigger', publish: 't1,t2.a,t3.b,t3.c' },
])(
  'random transactions leave equal tables through restarts, failed turns, copies and changes of roles: %o',
  (options) => {
    let rows = 0;
    for (let seed = 1; seed <= seeds; seed += 1) {
      const rng = createRng(seed);
      let [writer, reader] = createPair(options);
      reader.wall += 60_000;
      for (let step = 0; step < 40; step += 1) {
        takeStep(rng, writer, reader);
        const place = `seed ${seed}, step ${step}`;
        expect(reader.follow(writer), place).toBeNull();
        expect(reader.dump(), place).toEqual(writer.dump());
        if (options['publish'] === undefined) expect(reader.dumpRowids(), place).toEqual(writer.dumpRowids());
        expect(reader.store.state.digest(), place).toEqual(writer.store.state.digest());
        expect(reader.store.state.size(), place).toBe(writer.select('select * from kv').length);
        rows += Object.values(reader.dump()).flat().length;
        if (options['publish'] === undefined && rng.chance(0.1)) [writer, reader] = [reader, writer];
        if (step % 10 !== 9) continue;
        expect([writer.audit(), reader.audit()], place).toEqual([null, null]);
        if (options['log'] !== 'wal') continue;
        const [own, copy] = [writer, reader].map(({ store }) => readFileSync(store.checkpoint().file));
        expect(own!.equals(copy!), place).toBe(true);
      }
      for (const node of [writer, reader]) node.store.close();
    }
    expect(rows).toBeGreaterThan(seeds * 100);
  },
  // With many seeds, the test needs longer than the config allows.
  Math.max(testLimitMs, seeds * 30_000),
);

function takeStep(rng: Rng, writer: SqlNode, reader: SqlNode): void {
  const writeSome = (): void => {
    for (let count = rng.between(1, 8); count > 0; count -= 1) writer.execute(drawWrite(rng));
  };
  if (rng.chance(0.1)) {
    writer.store.begin();
    writeSome();
    writer.store.rollback();
    writer.store.recover();
  }
  turn(writer.store, writeSome);
  if (rng.chance(0.1)) rng.pick([writer, reader]).restart();
  if (rng.chance(0.1)) reader.copy(writer, () => writer.try(drawWrite(rng)));
  else if (rng.chance(0.3)) undoSome(reader);
}

/** `follow` applies these entries again, which fails unless the undo has restored the rows. */
function undoSome({ store, entries }: SqlNode): void {
  turn(store, () =>
    entries
      .slice(-5)
      .toReversed()
      .every((entry) => store.state.undo(entry)),
  );
}
