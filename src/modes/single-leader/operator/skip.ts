import { errorOfOutcome, ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { Methods } from '../../../cluster/control/message.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { formatPosition } from '../../../replication/position.ts';
import { shardsOf } from '../../../replication/shard.ts';
import type { OperatorDependencies } from '../../../cluster/supervisor/operator.ts';
import { logsOf } from './logs.ts';
import { findRunning, shardField } from './running-node.ts';

const operateMs = 10_000;

/** Lets a halted follower leave out one entry, in the first shard in which it has halted. */
export async function skipEntry(
  dependencies: OperatorDependencies,
  id: NodeId,
): Promise<Methods['skip']['result']> {
  const { spec, sampler, events } = dependencies;
  const node = findRunning(dependencies, id);
  const look = async () => {
    const { reports } = await sampler.fresh();
    return shardsOf(spec.shards).map((shard) => logsOf(reports, shard).find((one) => one.id === id)?.status);
  };
  const statuses = await look();
  const shard = statuses.findIndex((status) => status?.stopped !== null);
  if (shard < 0) return { changed: false, event: events.last, skipped: null, reason: null, halted: null };
  const status = statuses[shard];
  const facts = { cluster: spec.name, node: id, ...shardField(dependencies, shard) };
  if (status === undefined) throw new ReplabError('node-silent', { ...facts, state: node.state });
  if (status.halt?.cause !== 'misfit')
    throw new ReplabError('not-skippable', { ...facts, detail: status.stopped });
  const outcome = (await node.process?.operate({ kind: 'skip' }, shard, operateMs)) ?? null;
  if (outcome === null) throw new ReplabError('no-answer', { ...facts, within: `${operateMs / 1000}s` });
  if (outcome.type !== 'ok') throw errorOfOutcome(outcome, facts)!;
  const halted = (await look())[shard]?.stopped ?? null;
  const skipped = formatPosition(outcome.at);
  const event =
    events.after(0).findLast((one) => one.node === id && one.name === 'skipped')?.seq ?? events.last;
  return { changed: true, event, skipped, reason: status.halt.reason, halted };
}
