import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { paths } from '../../../cluster/state/state-dir.ts';
import { describeFilter } from '../../../cluster/servers/setting-table.ts';
import type { LostChange } from '../../../model/lost-report.ts';
import type { WriteOutcomes } from '../../../verify/history/operation.ts';
import { withLeaders } from '../client/view.ts';
import { readHistoryLines, readWrite } from './recorded-writes.ts';

/** Finds the writes of one history among those that `lost` lists. Undefined if the mode has no such list. */
export async function findHistoryOutcomes(
  cluster: ClusterConnection,
  history: string,
): Promise<WriteOutcomes | undefined> {
  const { engine, rules } = cluster.kind;
  if (rules.losses === null) return undefined;
  const outcomes = { lost: [] as number[], undecided: [] as number[], doubt: null };
  if (withLeaders(await cluster.freshSnapshot(), 'log').lost.acknowledged === 0) return outcomes;
  const report = await rules.losses.find(cluster, { progress: () => {}, describeBody: () => '' });
  if (!engine.logsEntries && report.onlyRecorded !== true)
    return { ...outcomes, doubt: report.unknown[0] ?? null };
  // On a real engine, several writes can have recorded the same position.
  const identify = ({
    shard,
    at,
    client,
    key,
    value,
  }: Pick<LostChange, 'shard' | 'at' | 'client' | 'key' | 'value'>): string =>
    engine.logsEntries
      ? (shard === 0 ? at : `${shard}=${at}`).replace(/^0=/, '')
      : JSON.stringify([at, client, key, value]);
  const states = new Map(report.writes.map((write) => [identify(write), write.state]));
  const invoked = new Map<number | undefined, number>();
  let number = 0;
  for await (const line of readHistoryLines(
    paths.history(cluster.dir, history),
    cluster.incarnation(),
    () => true,
  )) {
    number += 1;
    if (line.type === 'invoke') invoked.set(line.process, number);
    if (line.type !== 'ok' || line.f === 'read') continue;
    const state = states.get(identify({ shard: 0, at: line.at ?? '', ...readWrite(history, line) }));
    if (state !== undefined)
      outcomes[state === 'undecided' ? 'undecided' : 'lost'].push(invoked.get(line.process)!);
  }
  return { ...outcomes, doubt: describeFilter(engine.filters, cluster.spec.config) };
}
