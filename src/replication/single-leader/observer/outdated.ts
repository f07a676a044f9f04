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

const commands: Partial<Record<SeenNode['state'], string>> = {
  killed: 'start',
  stopped: 'start',
  paused: 'resume',
};

/**
 * The finding if the node that the others are compared with is known to be outdated. The nodes that answer can then
 * agree, and still lack the newest writes. `others` include the last answers of silent nodes.
 */
export function findOutdated(
  standard: LogEnd & { readonly leads: boolean },
  others: readonly LogEnd[],
  nodes: readonly SeenNode[],
): readonly ReportedFinding[] {
  const [newest] = others.toSorted((a, b) => compareEpochs(b.epoch, a.epoch));
  if (newest === undefined || compareEpochs(newest.epoch, standard.epoch) <= 0) return [];
  const later = nodes.filter(({ id }) =>
    others.some((one) => one.id === id && compareEpochs(one.epoch, standard.epoch) > 0),
  );
  const command = later.map(({ state }) => commands[state]).find((one) => one !== undefined);
  const absent = later.filter(({ state }) => commands[state] === command).map(({ id }) => id);
  const own = `${standard.leads ? 'leads' : 'has only'} the old epoch ${formatEpoch(standard.epoch)}`;
  return [
    {
      level: standard.leads ? 'bad' : 'caution',
      node: standard.id,
      text: `${own}, but ${newest.id} has reached ${formatEpoch(newest.epoch)}`,
      brief: `${standard.id} ${own}`,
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
  const standard = newestLeader(answered) ?? furthestOf(answered);
  if (standard === null) return [];
  const leads = standard.status.role === 'leader';
  return findOutdated({ ...toLogEnd(standard), leads }, [...answered, ...silent].map(toLogEnd), nodes);
}

function toLogEnd({ id, status }: AnsweredNode): LogEnd {
  return { id, epoch: status.received.epoch };
}
