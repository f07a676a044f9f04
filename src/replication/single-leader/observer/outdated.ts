/**
 * Warns if the nodes that answer are outdated. They can agree with each other, and still lack the newest writes.
 *
 * Example: n2 replaced the leader n1, and was then killed. n1 has not heard of that. The finding is
 * `n1 leads the old epoch 1@n1, but n2 has reached 2@n2`, with the advice `start n2`.
 */
import type { NodeId } from '../../node-id.ts';
import type { ReportedFinding, SeenNode } from '../../status/observer.ts';
import { compareEpochs, formatEpoch, type Epoch } from '../../log/position.ts';
import { furthestOf, newestLeader, type AnsweredNode } from '../operator/promotion.ts';
import { encodeAdvice } from '../../../lib/advice.ts';

/** A node, and the epoch in which its log ends. */
interface LogEnd {
  readonly id: NodeId;
  readonly epoch: Epoch;
}

const wakeCommands: Partial<Record<SeenNode['state'], string>> = {
  killed: 'start',
  stopped: 'start',
  paused: 'resume',
};

/**
 * Returns one finding if a log in `others` ends in a later epoch than that of `reference`, the newest leader or else
 * the furthest log that answers. `others` also has the last known log ends of the nodes that do not answer.
 */
export function findOutdated(
  reference: LogEnd & { readonly leads: boolean },
  others: readonly LogEnd[],
  nodes: readonly SeenNode[],
): readonly ReportedFinding[] {
  const [newest] = others.toSorted((a, b) => compareEpochs(b.epoch, a.epoch));
  if (newest === undefined || compareEpochs(newest.epoch, reference.epoch) <= 0) return [];

  // The advice is either `start` or `resume`. It names each node of a later epoch that this command would bring back.
  const laterIds = others
    .filter(({ epoch }) => compareEpochs(epoch, reference.epoch) > 0)
    .map(({ id }) => id);
  const later = nodes.filter(({ id }) => laterIds.includes(id));
  const command = later.map(({ state }) => wakeCommands[state]).find((name) => name !== undefined);
  const absent = later.filter(({ state }) => wakeCommands[state] === command).map(({ id }) => id);

  const clause = `${reference.leads ? 'leads' : 'has only'} the old epoch ${formatEpoch(reference.epoch)}`;
  return [
    {
      level: reference.leads ? 'bad' : 'caution',
      node: reference.id,
      text: `${clause}, but ${newest.id} has reached ${formatEpoch(newest.epoch)}`,
      brief: `${reference.id} ${clause}`,
      next: command === undefined ? null : encodeAdvice(command, [absent]),
      kind: 'outdated',
    },
  ];
}

/** `findOutdated` for the built-in nodes that share one log. */
export function findOutdatedLog(seen: {
  readonly answered: readonly AnsweredNode[];
  readonly silent: readonly AnsweredNode[];
  readonly nodes: readonly SeenNode[];
}): readonly ReportedFinding[] {
  const { answered, silent, nodes } = seen;
  const reference = newestLeader(answered) ?? furthestOf(answered);
  if (reference === null) return [];
  const leads = reference.status.role === 'leader';
  return findOutdated({ ...toLogEnd(reference), leads }, [...answered, ...silent].map(toLogEnd), nodes);
}

function toLogEnd({ id, status }: AnsweredNode): LogEnd {
  return { id, epoch: status.received.epoch };
}
