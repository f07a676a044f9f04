import { describe, expect, test } from 'vitest';
import { leaderless } from '../../../src/replication/leaderless/mode.ts';
import type { LeaderlessStatus } from '../../../src/replication/leaderless/status.ts';
import { diskOf } from '../../../src/replication/node-id.ts';
import { Pump } from './pump.ts';
import { fiveNodes, threeNodes } from './solo.ts';
import { noHints, statusOf } from './statuses.ts';

/** `probe` takes a round, and returns the warnings among the notes. The nodes in `wiped` have their second disk. */
function observe(ids: readonly string[], options: Readonly<Record<string, string>>) {
  const observer = leaderless.observe({ shards: 1, options, replaced: [] });
  const probe = (
    answer: (id: string) => LeaderlessStatus,
    wiped: readonly string[] = [],
    isNewRound = true,
  ) => {
    const nodes = ids.map((id) => ({
      ...{ id, disk: diskOf(id) + (wiped.includes(id) ? 1000 : 0), replicas: [answer(id)] },
      ...{ atMs: [0], state: 'running' as const, isAudited: true },
    }));
    if (isNewRound) observer.note(nodes);
    return observer.report(nodes, 0).notes.flatMap(({ text, isRoutine }) => (isRoutine ? [] : text));
  };
  return { observer, probe };
}

describe('conflicts', () => {
  /** alice writes a key at n1, and then `second` at n2 without a read. At last a read joins the versions. */
  function write(options: Readonly<Record<string, string>>, second: string | null, isCut: boolean) {
    const all = { w: '1', r: 'all', ...options };
    const pump = new Pump(3, all);
    pump.pass(10);
    pump.copies = () => (isCut ? 0 : 1);
    pump.run('n1', { op: { kind: 'put', key: 'city', value: 'Oslo' }, client: 'alice', seq: 1 });
    pump.pass(50);
    pump.run('n2', {
      op: { kind: 'put', key: 'city', value: 'Lima' },
      ...(second && { client: second, seq: 2 }),
    });
    pump.copies = () => 1;
    pump.run('n3', { op: { kind: 'get', key: 'city' } });
    pump.pass(50);

    const { probe } = observe(threeNodes, all);
    probe((id) => pump.status(id));
    for (const id of threeNodes) pump.restart(id);
    return probe((id) => pump.status(id));
  }

  test.for([
    ['lww', 'bob', true],
    ['lww', 'bob', false],
    ['lww', null, true],
    ['single', 'bob', true],
  ] as const)(
    '%s: a loser counts once, also after a restart (client %s, cut: %s)',
    ([versions, second, isCut]) => {
      expect(write({ versions }, second, isCut)).toEqual([
        `at least 1 write is lost to a conflict (versions ${versions})`,
      ]);
    },
  );

  test('siblings and ordinary overwrites are no losses', () => {
    expect(write({ versions: 'dotted' }, 'bob', true)).toEqual([]);
    expect(write({ versions: 'lww' }, 'alice', true)).toEqual([]);
    expect(write({ versions: 'lww' }, null, false)).toEqual([]);
    expect(write({ versions: 'lww', coordinator: 'any', n: '2' }, null, false)).toEqual([]);
  });
});

describe('disks', () => {
  const empty = () => statusOf({ keys: 0 });
  const filled = () => statusOf({ partitions: [{ id: 0, digest: 7, rows: 1, live: 1 }] });

  test('with w = 1, a wipe may lose a write, unless the cluster never had a key', () => {
    for (const [answer, notes] of [
      [empty, 0],
      [filled, 1],
    ] as const) {
      const { probe } = observe(threeNodes, { w: '1', r: 'all' });
      probe(answer);
      expect(probe(answer, ['n3'])).toHaveLength(notes);
    }
  });

  test('a reset loses nothing, although a report comes before the first round after it', () => {
    const { observer, probe } = observe(threeNodes, {});
    probe(filled);
    observer.forget();
    probe(filled, [], false);
    expect(probe(empty, threeNodes)).toEqual([]);
  });
});

describe('hints', () => {
  const holding =
    (held: Record<string, number>, expired = 0) =>
    (id: string) =>
      statusOf({ hints: id === 'n4' ? { ...noHints, held, expired } : noHints });
  const lost = [expect.stringContaining('acknowledged writes may be lost')];

  test('for all homes of a key may be its only copies, so their end stays a warning', () => {
    for (const end of ['expire', 'wipe']) {
      const { probe } = observe(fiveNodes, { sloppy: 'on' });
      expect(probe(holding({ n1: 1, n2: 1, n3: 1 }))).toEqual(['hints: 3 held, 0 delivered, 0 expired']);
      const wiped = end === 'wipe' ? ['n4'] : [];
      expect(probe(holding({}, end === 'expire' ? 3 : 0), wiped)).toEqual(lost);
      expect(probe(holding({}), wiped)).toEqual(lost);
    }
  });

  test('for some homes only leave these stale when they expire, which is no loss', () => {
    const { probe } = observe(fiveNodes, { sloppy: 'on' });
    probe(holding({ n2: 1, n3: 1 }));
    expect(probe(holding({}, 2))).toEqual([]);
  });
});
