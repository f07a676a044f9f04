import type { NodeId } from '../../../replication/node-id.ts';
import type { ReplicaStatus } from '../../../replication/protocol.ts';
import type { ServerStatus } from '../../../replication/single-leader/servers/status.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { Methods } from '../../../cluster/control/message.ts';
import { pollUntil, within } from '../../../cluster/os/poll.ts';
import type { ServerControl } from '../../../cluster/servers/server.ts';
import type { LeaderControl } from '../../../cluster/servers/leader-control.ts';
import type { OperatorDependencies } from '../../../cluster/supervisor/operator.ts';
import { findRunning } from '../operator/running-node.ts';

/** The command waits this long for the server to pass the transaction. */
const passMs = 5000;

/** A transaction that a database server cannot apply. */
export interface ServerHalt<C> {
  readonly source: NodeId;
  /** It names the transaction, so another halt has another reason. */
  readonly reason: string;
  skip(control: C): Promise<void>;
}

/** Lets the server of a real engine leave out the first transaction at which it has halted. */
export async function skipTransaction<S extends ReplicaStatus, C extends ServerControl<S>>(
  dependencies: OperatorDependencies,
  id: NodeId,
  listHalts: (status: S) => readonly ServerHalt<C>[],
): Promise<Methods['skip']['result']> {
  const { spec, sampler, events } = dependencies;
  const facts = { cluster: spec.name, node: id };
  const node = findRunning(dependencies, id);
  const poll = async (): Promise<readonly ServerHalt<C>[] | null> => {
    const status = (await sampler.freshFrom([node])).reports.get(id)?.replicas[0] as S | undefined;
    return status === undefined ? null : listHalts(status);
  };
  const halts = await poll();
  const control = (node.process?.control ?? null) as C | null;
  if (halts === null || control === null)
    throw new ReplabError('node-silent', { ...facts, state: node.state });
  const [halt] = halts;
  if (halt === undefined)
    return { changed: false, event: events.last, skipped: null, reason: null, halted: null };
  const { source, reason } = halt;
  if ((await within(halt.skip(control), 2 * passMs)) === null)
    throw new ReplabError('no-answer', { ...facts, within: `${(2 * passMs) / 1000}s` });
  const event = events.append(id, 'skipped', { from: source, reason });
  const isSame = (one: ServerHalt<C>): boolean => one.source === source && one.reason === reason;
  let last = halts;
  const hasPassed = async (): Promise<boolean> => !(last = (await poll()) ?? last).some(isSame);
  await pollUntil(hasPassed, { pauseMs: 30, withinMs: passMs });
  const [next] = last;
  const halted = next === undefined ? null : `halted at a transaction from ${next.source}: ${next.reason}`;
  return { changed: true, event, skipped: `from ${source}`, reason, halted };
}

export function skipAtFollower(
  dependencies: OperatorDependencies,
  id: NodeId,
): Promise<Methods['skip']['result']> {
  return skipTransaction<ServerStatus, LeaderControl>(dependencies, id, ({ stopped, haltReason, source }) => {
    if (stopped === null || source === null) return [];
    const skip = (control: LeaderControl): Promise<void> =>
      control.skip?.() ??
      Promise.reject(
        new ReplabError('not-skippable', { cluster: dependencies.spec.name, node: id, detail: stopped }),
      );
    return [{ source, reason: haltReason ?? stopped, skip }];
  });
}
