import { withCluster } from '../shared/with-cluster.ts';
import { selectNode } from '../../../cluster/client/selectors.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { FaultParams, NodeFaultName } from '../../../faults/fault.ts';
import { parseFault } from '../../../faults/faults.ts';
import { meantWord } from '../../../faults/meant.ts';
import { formatDuration } from '../../../lib/duration.ts';
import type { Context, DocumentResult } from '../command.ts';
import { replacedText } from '../shared/fault-text.ts';
import { lasting } from '../params.ts';
import { advise } from '../../../lib/advice.ts';

interface NodeFault {
  readonly kind: NodeFaultName;
  /** The word that the user typed: a node, or a selector that matches one. */
  readonly node: string;
  /** The rest of the fault, in its own grammar. */
  readonly words: readonly string[];
  /** Describes the effect of the fault, for people. */
  readonly does: (fault: FaultParams) => string;
  /** Null: the fault lasts until `heal`. */
  readonly forMs: number | null;
}

/** An option of all faults on nodes. */
export const forOption = { for: lasting('end the fault by itself after this time') };

/** Injects a fault on a node. The row of the fault in `faultKinds` defines its grammar and its meaning. */
export function injectOnNode(
  context: Context,
  { kind, node, words, does, forMs }: NodeFault,
): Promise<DocumentResult> {
  const { chance } = context;
  return withCluster(context, async (cluster) => {
    const id = selectNode(node, await cluster.freshSnapshot(), { chance });
    const fault = parseFault(kind, [id, ...words], cluster.spec.nodes);
    if (typeof fault === 'string') {
      const given = [kind, node, ...words] as const;
      const meant = meantWord(kind, [id, ...words], cluster.spec.nodes);
      const detail = meant === null ? fault : `${fault}. Did you mean ${meant}?`;
      throw new ReplabError('bad-fault', {
        text: given.join(' '),
        fault: given,
        detail,
        cluster: cluster.name,
      });
    }
    const answer = await cluster.request('fault', { fault, ...(forMs === null ? {} : { forMs }) });
    const ends = forMs === null ? '' : `, for ${formatDuration(forMs)}`;
    const done = answer.changed ? does(fault) : 'it was already in force';
    return {
      kind: 'document',
      json: { schema: `replab.${kind}/1`, cluster: cluster.name, ...answer },
      text: (style) =>
        `${style.bold(answer.id)}  ${answer.text}: ${done}${ends}${replacedText(answer.replaced)}\n${style.dim(`event ${answer.event}`)}`,
      next: [advise('status', cluster.name), advise('heal', cluster.name, [answer.id])],
    };
  });
}
