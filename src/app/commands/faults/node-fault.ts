import { withCluster } from '../shared/with-cluster.ts';
import { snapshotToSelect, selectNode } from '../../../cluster/client/selectors.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { NodeFaultName } from '../../../faults/fault.ts';
import { parseFault } from '../../../faults/faults.ts';
import { meantWord } from '../../../faults/meant.ts';
import type { Context, DocumentResult } from '../../cli/command.ts';
import { didYouMean } from '../../../lib/closest-word.ts';
import { injectFault, type AskedFault } from './fault-command.ts';

interface NodeFault extends Pick<AskedFault, 'does' | 'forMs'> {
  readonly kind: NodeFaultName;
  /** The word that the user typed: a node, or a selector that matches one. */
  readonly node: string;
  /** The rest of the fault, in its own grammar. */
  readonly words: readonly string[];
}

/** Injects a fault on a node. The row of the fault in `faultKinds` defines its grammar and its meaning. */
export function injectOnNode(
  context: Context,
  { kind, node, words, does, forMs }: NodeFault,
): Promise<DocumentResult> {
  return withCluster(context, async (cluster) => {
    const id = selectNode(node, await snapshotToSelect([node], cluster), context);
    const fault = parseFault(kind, [id, ...words], cluster.spec.nodes);
    if (typeof fault === 'string') {
      const given = [kind, node, ...words] as const;
      const meant = meantWord(kind, [id, ...words], cluster.spec.nodes);
      const detail = meant === null ? fault : `${fault}.${didYouMean(meant)}`;
      throw new ReplabError('bad-fault', {
        text: given.join(' '),
        fault: given,
        detail,
        cluster: cluster.name,
      });
    }
    return injectFault(cluster, { fault, forMs, does });
  });
}
