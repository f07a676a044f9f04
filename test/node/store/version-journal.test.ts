import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import { hash48 } from '../../../src/lib/hash.ts';
import { createRng } from '../../../src/lib/rng.ts';
import { partitionOf } from '../../../src/replication/leaderless/ring.ts';
import type { HostStore } from '../../../src/replication/store/store.ts';
import type { Versions } from '../../../src/replication/store/versions.ts';
import { createMemoryStore } from '../../../src/verify/sim/memory-store.ts';
import { allVersions, disk, observe } from './kit.ts';
import { fastDir } from './sqlite-subject.ts';
import { openStore } from './open-store.ts';

const partitions = 4;
const keys = Array.from({ length: 3000 }, (_, i) => `k${i}`).filter((key) => partitionOf(key) < partitions);

/** Only partition 0 gets the changes that move a partition at once, so the others wait for their turn. */
function changeVersions(versions: Versions, seed: string): void {
  const rng = createRng(seed);
  for (let left = rng.between(1, 8); left > 0; left -= 1) {
    const key = rng.pick(keys);
    const kind = rng.below(partitionOf(key) === 0 ? 12 : 9);
    if (kind === 0) versions.setClock(partitionOf(key), seed);
    else if (kind === 9) versions.remove(key);
    else if (kind === 10) versions.drop(0);
    else versions.set({ key, text: seed.padEnd(kind === 11 ? 5000 : 900), live: rng.chance(0.7) });
  }
}

const readAll = (store: HostStore) => [
  observe(store),
  allVersions(store, 7),
  keys.map((key) => [store.versions.get(key), store.versions.withHash(hash48(key))]),
  store.versions.digests({ from: 2 ** 39, width: 2 ** 41 }, 2 ** 37),
];

test('the journal stays short, and no move, rollback or recovery changes what a reader finds', () => {
  const dir = join(fastDir(), 'store');
  const [real, model] = [
    openStore({ dir, cluster: 'c1', disk, durability: 'normal' }),
    createMemoryStore(disk),
  ];
  for (let i = 1; i <= 300; i += 1) {
    for (const store of [real, model]) {
      store.begin();
      changeVersions(store.versions, `turn ${i}`);
      if (i % 70 === 0) store.rollback();
      else store.commit();
      if (i % 45 === 0) store.recover();
    }
    if (i % 5 === 0) expect(readAll(real), `turn ${i}`).toEqual(readAll(model));
  }
  const sql = new DatabaseSync(join(dir, 'data.db'));
  const { kept } = sql.prepare('select sum(length(changes)) as kept from replab_version_journal').get()!;
  sql.close();
  real.close();
  expect(kept).toBeLessThan((partitions + 1) * 32 * 1024);
});
