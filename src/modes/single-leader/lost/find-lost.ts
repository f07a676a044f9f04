import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import type { ClusterEvent } from '../../../model/event.ts';
import type { LostChange, LostReport } from '../../../model/lost-report.ts';
import { type SingleLeaderSnapshot, withLeaders } from '../client/view.ts';
import { isWriteEntry } from '../../../replication/log/entry.ts';
import {
  comparePositions,
  formatPosition,
  parsePosition,
  type Position,
} from '../../../replication/log/position.ts';
import { shardsOf } from '../../../replication/shard.ts';
import { joinCopies, type GivenUp } from './discarded.ts';
import { readKeyWrites } from '../client/key-writes.ts';
import { markLaterWrites, listDeletions, mayDelete, type Deletion } from './later-writes.ts';
import { readDisks, type DiskFindings } from './read-disks.ts';
import { findRecordedWrites, type RecordedWrite } from './recorded-writes.ts';
import type { LossSearch } from '../../../cluster/client/client-rules.ts';
import { requestEvents } from '../../../cluster/control/client.ts';

type ShardLosses = Pick<LostReport, 'writes' | 'unlisted' | 'unknown'>;

/** Combines three sources: the disks, the histories of clients, and the positions that the supervisor has seen. */
export async function findLostWrites(
  cluster: ClusterConnection,
  { progress, describeBody }: LossSearch,
): Promise<LostReport> {
  const snapshot = withLeaders(await cluster.freshSnapshot(), 'log');
  progress('reading the disks');
  const disks = await Promise.all(
    shardsOf(cluster.spec.shards).map((shard) => readDisks(cluster, snapshot.nodes, shard)),
  );
  progress('reading the histories');
  const { found: recorded, damage } = await findRecordedWrites(
    cluster,
    (shard, at) => disks[shard]?.isLost(at) === true,
  );
  const events = await readEventsSinceReset(cluster);
  const hasKept = disks.some(({ copies }) => copies.some(({ kept }) => kept));
  const deleting = hasKept ? (await findRecordedWrites(cluster, () => true, mayDelete)).found : [];
  const shards = disks.map((found, shard) =>
    judgeShard(
      { snapshot, describeBody },
      shard,
      found,
      recorded.filter((one) => one.shard === shard),
      listDeletions(shard, events, deleting),
    ),
  );
  const [writes, unlisted] = [shards.flatMap((one) => one.writes), shards.flatMap((one) => one.unlisted)];
  const { unseen, former } = snapshot.lost;
  const unknown = [
    ...new Set(shards.flatMap((one) => one.unknown)),
    ...damage,
    ...listSkippedByLeaders(events),
    ...unseen
      .filter((disk) => former.includes(disk))
      .map(
        (disk) => `the old disk ${disk} is gone, and may have had acknowledged writes that replab never saw`,
      ),
  ];
  const countWrites = (told: true | null): number =>
    new Set(writes.filter((one) => one.acknowledged === told).map(({ shard, at }) => `${shard} ${at}`)).size +
    unlisted.reduce((sum, run) => sum + (run.acknowledged === told ? run.count : 0), 0);
  const [count, perhaps] = [countWrites(true), countWrites(null)];
  return { count, perhaps, complete: perhaps === 0 && unknown.length === 0, writes, unlisted, unknown };
}

async function readEventsSinceReset(cluster: ClusterConnection): Promise<readonly ClusterEvent[]> {
  const all = await requestEvents(cluster);
  return all.slice(all.findLastIndex(({ name }) => name === 'reset') + 1);
}

function judgeShard(
  { snapshot, describeBody }: { readonly snapshot: SingleLeaderSnapshot } & Pick<LossSearch, 'describeBody'>,
  shard: number,
  found: DiskFindings,
  recorded: readonly RecordedWrite[],
  deletions: readonly Deletion[],
): ShardLosses {
  const joined = joinCopies(found.copies, {
    snapshot,
    shard,
    unread: found.unread,
    recorded: recorded.map(({ at }) => at),
  });
  const entries = new Map(joined.map((one) => [formatPosition(one.entry.at), one]));
  // A write that changes nothing names the position of the write before it, so the first record counts.
  const records = new Map(recorded.toReversed().map((one) => [formatPosition(one.at), one]));
  const gone = [...records.values()]
    .filter(({ at }) => !entries.has(formatPosition(at)))
    .toSorted((a, b) => comparePositions(a.at, b.at));
  const isListed = (at: Position): boolean => [entries, records].some((all) => all.has(formatPosition(at)));
  const unlisted = findUnlisted(snapshot, shard, (at) => found.isLost(at) && !isListed(at));
  return {
    writes: markLaterWrites(
      [
        ...gone.map(describeRecord),
        ...[...entries].flatMap(([at, one]) => describeEntry(one, records.get(at), describeBody)),
      ],
      found,
      deletions,
    ),
    unlisted,
    unknown: found.unknown,
  };
}

/** The positions of lost writes that only the supervisor remembers. */
function findUnlisted(
  { lost }: SingleLeaderSnapshot,
  shard: number,
  isMissing: (at: Position) => boolean,
): LostReport['unlisted'] {
  return lost.unreadable
    .filter((run) => run.shard === shard)
    .flatMap(({ first, count, acknowledged }) => {
      const { epoch, index: from } = parsePosition(first)!;
      const runs: { index: number; count: number }[] = [];
      for (let index = from; index < from + count; index += 1) {
        if (!isMissing({ epoch, index })) continue;
        const run = runs.at(-1);
        if (run !== undefined && run.index + run.count === index) run.count += 1;
        else runs.push({ index, count: 1 });
      }
      return runs.map((run) => ({
        shard,
        first: formatPosition({ epoch, index: run.index }),
        count: run.count,
        acknowledged,
      }));
    });
}

function describeEntry(
  { entry, shard, nodes, copies, acknowledged }: GivenUp,
  record: RecordedWrite | undefined,
  describeBody: LossSearch['describeBody'],
): readonly LostChange[] {
  if (acknowledged === false || !isWriteEntry(entry)) return [];
  const unkept = copies.some(({ isInLog }) => isInLog) ? 'stranded' : 'discarded';
  const position = { shard, at: formatPosition(entry.at) };
  const outcome = {
    client: record?.client ?? entry.writes?.[0]?.client ?? null,
    // The first release did not store the time of a discarded entry.
    time: entry.wall === 0 ? null : new Date(entry.wall).toISOString(),
    acknowledged,
    state: copies.some(({ kept }) => kept) ? 'kept' : unkept,
    since: null,
    nodes,
  } as const;
  const keys = readKeyWrites(entry.body);
  if (keys.length > 0) return keys.map((write) => ({ ...position, ...write, entry: null, ...outcome }));
  const isPages = entry.body.kind === 'pages';
  // A recorded deletion may have changed nothing. Then its position is that of another write.
  const named = isPages && record?.value !== null ? record : undefined;
  const { key = null, value = null, operation = null } = named ?? {};
  const content = { text: describeBody(entry), body: isPages ? null : entry.body };
  return [{ ...position, key, value, operation, was: null, wasKnown: false, entry: content, ...outcome }];
}

function describeRecord(record: RecordedWrite): LostChange {
  return {
    ...record,
    at: formatPosition(record.at),
    was: null,
    wasKnown: false,
    entry: null,
    time: null,
    acknowledged: true,
    state: 'gone',
    since: null,
    nodes: [],
  };
}

/**
 * A skipped entry stays in the log, so positions do not show that its changes are gone. They are gone from the cluster
 * once that node leads, unless it has copied a snapshot in between. Returns a sentence for each such entry.
 */
function listSkippedByLeaders(events: readonly ClusterEvent[]): readonly string[] {
  return events.flatMap(({ name, node, fields }, i) => {
    if (name !== 'skipped') return [];
    const next = events
      .slice(i)
      .filter((later) => later.node === node && later.fields.shard === fields.shard)
      .find((later) => later.name === 'promoted' || later.name === 'snapshot-installed');
    return next?.name === 'promoted'
      ? [
          `${node} skipped the entry ${fields.at} and then became the leader, without the changes of that entry`,
        ]
      : [];
  });
}
