import { expect, test } from 'vitest';
import { MeshObserver } from '../../../../src/replication/multi-leader/servers/observer.ts';
import type { MeshRules } from '../../../../src/replication/multi-leader/servers/round.ts';
import type { MeshStatus } from '../../../../src/replication/multi-leader/servers/status.ts';
import type { ShardReport } from '../../../../src/replication/status/observer.ts';

const members = ['n1', 'n2', 'n3'];

/** The positions of a server by origin, its digest, and the source at which it has halted. */
type Server = readonly [positions: readonly number[], digest: string | null, haltedAt?: string];

function describeServer(id: string, [positions, digest, haltedAt]: Server): MeshStatus {
  const others = members.filter((member) => member !== id);
  return {
    written: positions[members.indexOf(id)]!,
    applied: Object.fromEntries(others.map((other) => [other, positions[members.indexOf(other)]!])),
    sources: others.map((node) => ({
      node,
      isHeard: true,
      halt: node === haltedAt ? 'duplicate key' : null,
    })),
    conflicts: null,
    digest,
    keys: 0,
    suspects: [],
    stopped: null,
    pending: 0,
  };
}

function judge(
  servers: readonly (Server | null)[],
  topology = 'all-to-all',
  rules?: Partial<MeshRules>,
): ShardReport {
  const cluster = { shards: 1, options: { topology }, replaced: [] };
  const nodes = servers.map((server, i) => ({
    id: members[i]!,
    disk: i + 1,
    state: server === null ? ('killed' as const) : ('running' as const),
    replicas: server && [describeServer(members[i]!, server)],
    isAudited: true,
  }));
  return new MeshObserver(cluster, { unit: 'transaction', ...rules }).report(nodes, 0).shards[0]!;
}

const all = [2, 1, 1];

test.each<[string, string, ...(Server | null)[]]>([
  ['equal', 'the same positions and digests', [all, 'a'], [all, 'a'], [all, 'a']],
  ['diverged', 'the same positions and another digest', [all, 'a'], [all, 'a'], [all, 'b']],
  ['diverged', 'that while a node is down', [all, 'a'], [all, 'b'], null],
  ['behind', 'a write that has not arrived', [all, 'a'], [[1, 1, 1], 'b'], [all, 'a']],
  ['behind', 'that with equal digests', [all, 'a'], [[1, 1, 1], 'a'], [all, 'a']],
  ['behind', 'an origin that wrote after its probe', [[1, 1, 1], 'b'], [all, 'a'], [all, 'a']],
  ['unknown', 'a missing digest', [all, 'a'], [all, null], [all, 'b']],
  ['unknown', 'a node that is down', [all, 'a'], [all, 'a'], null],
])('the contents are %s with %s', (contents, _, ...servers) => {
  expect(judge(servers).contents).toBe(contents);
});

test('the writes of a dead origin count as lag only if other nodes pass them on', () => {
  const servers = [[[2, 1, 5], 'a'], [all, 'b'], null] as const;
  expect(judge(servers).replicas['n2']!.behind).toBe(4);
  const { replicas, difference } = judge(servers, 'all-to-all', { sendsOnlyOwn: true });
  expect(replicas['n2']!.behind).toBe(0);
  expect(difference).toBe('n1 and n2 differ, and not all nodes have the same writes of n3');
});

test('a halt and a broken ring each name their remedy', () => {
  const { findings } = judge([[all, 'a'], [[1, 1, 1], 'b', 'n1'], null], 'circular');
  expect(findings.map(({ text, next }) => [text, next])).toEqual([
    ['halted at a transaction from n1: duplicate key', 'skip n2'],
    ['the topology has no path from n2 to n1', 'topology'],
  ]);
});

test('what only a dead server had stays known, and is lost if it returns with another disk', () => {
  const cluster = { shards: 1, options: { topology: 'all-to-all' }, replaced: [] };
  const observer = new MeshObserver(cluster, { unit: 'transaction' });
  const look = (first: MeshStatus | null, disk = 1) => {
    const others = members.slice(1).map((id) => describeServer(id, [all, 'a']));
    const nodes = [first, ...others].map((status, i) => ({
      id: members[i]!,
      disk: i === 0 ? disk : i + 1,
      state: 'running' as const,
      replicas: status && [status],
      isAudited: true,
    }));
    const { notes, shards } = observer.report(nodes, 0);
    return [shards[0]!.soleCopies!['n1'], ...notes.flatMap(({ text, isRoutine }) => (isRoutine ? [] : text))];
  };
  const ahead = describeServer('n1', [[5, 1, 1], 'b']);
  expect(look(ahead)).toEqual([3]);
  expect(look(null)).toEqual([3, 'n1 had at least 3 transactions that no other running node has']);
  expect(look(ahead)).toEqual([3]);
  look(null);
  const renewed = describeServer('n1', [all, 'a']);
  expect(look(renewed, 101)).toEqual([0, 'a wiped disk has lost at least 3 transactions']);
  observer.forget();
  observer.note([]);
  look({ ...renewed, skippedUpdates: 2 });
  expect(look(renewed)).toEqual([0, 'a node has skipped 2 updates of a missing row']);
  // It may have acknowledged a write after its last probe.
  expect(look(renewed, 201)).toContain(
    'the old disk of n1 may have had acknowledged writes that no other disk has',
  );
});

/** Plays rounds of two servers. `21/10` means that n1 has the positions 2 and 1, and n2 has 1 and 0. */
function countOverwrites(rounds: string, more: (round: number) => Partial<MeshStatus> = () => ({})) {
  const cluster = { shards: 1, options: { topology: 'all-to-all' }, replaced: [] };
  const observer = new MeshObserver(cluster, { unit: 'transaction' });
  const reports = rounds.split(' ').map((round, number) => {
    const nodes = round.split('/').map((word, i) => ({
      id: members[i]!,
      disk: i + 1,
      state: 'running' as const,
      replicas: [{ ...describeServer(members[i]!, [Array.from(`${word}0`, Number), 'a']), ...more(number) }],
      isAudited: true,
    }));
    return observer.report(nodes, 0);
  });
  const { notes, shards } = reports.at(-1)!;
  const { lostAtLeast } = shards[0]!.conflicts!;
  const warnings = lostAtLeast === null ? ["n1 and n2 may have overwritten each other's writes"] : [];
  expect(notes.map(({ brief }) => brief)).toEqual(warnings);
  return lostAtLeast;
}

test.for([
  [0, 'only one writes', '11/11 31/21 51/41 51/51'],
  [0, 'they write in turn', '11/11 21/11 21/21 21/22 22/22'],
  [null, 'both write during a cut', '11/11 21/11 21/12 22/22'],
  [null, 'both write between two probes', '11/11 22/22'],
] as const)('the lost updates are %s if %s', ([lost, , rounds]) => {
  expect(countOverwrites(rounds)).toBe(lost);
});

test('where the log grows without writes, the writes that arrive count', () => {
  const rounds = '11/11 22/22 22/22';
  expect(countOverwrites(rounds, (round) => ({ lastWrites: { n1: round, n2: 1 } }))).toBe(0);
  expect(countOverwrites(rounds, (round) => ({ lastWrites: { n1: round, n2: round } }))).toBeNull();
});
