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
});

const overwritten = ["n1 and n2 may have overwritten each other's writes"];

test.for([
  ['both write apart for long', 'transaction', [2, 2, 1], 'c', 1000, overwritten],
  ['both write within the ordinary lag', 'transaction', [2, 2, 1], 'c', 500, []],
  ['only one writes', 'transaction', all, 'a', 1000, []],
  ['both write, and positions are bytes', 'byte', [2, 2, 1], 'c', 1000, overwritten],
  ['both make the same update', 'byte', [2, 2, 1], 'b', 1000, overwritten],
  ['the log of one grows without writes', 'byte', [2, 2, 1], 'a', 1000, []],
] as const)('the warnings after a heal if %s', ([, unit, second, digest, apartMs, warnings]) => {
  const observer = new MeshObserver(
    { shards: 1, options: { topology: 'all-to-all' }, replaced: [] },
    { unit },
  );
  const look = (nowMs: number, ...states: readonly (readonly [readonly number[], string])[]) => {
    const nodes = members.map((id, i) => ({
      id,
      disk: i + 1,
      state: 'running' as const,
      replicas: [describeServer(id, states[i]!)],
      isAudited: true,
    }));
    return observer.report(nodes, nowMs).notes;
  };
  look(-200, [all, 'a'], [all, 'a'], [all, 'a']);
  for (const nowMs of [0, apartMs]) look(nowMs, [[3, 1, 1], 'b'], [second, digest], [second, digest]);
  const healed = [second.with(0, 3), 'd'] as const;
  const notes = look(5000, healed, healed, healed);
  expect(notes.filter(({ isRoutine }) => !isRoutine).map(({ brief }) => brief)).toEqual(warnings);
});
