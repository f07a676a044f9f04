/**
 * A server has *halted* if its replication has stopped with an error, such as a duplicate key. Its data look like those of a
 * lagging server, but it never catches up, so the user needs other advice than to wait.
 */
import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { endCause } from '../../control/errors/error-definition.ts';
import { findingTrouble } from '../trouble.ts';
import { capitalize } from '../../../lib/text.ts';

/** A server that replicates from several sources can halt for each of them. */
type HaltingNode = NodeView & { readonly sources?: readonly { readonly halt: string | null }[] | null };

/** Why a server applies no more transactions; null if it goes on. */
export function findHalt({ stopped, sources }: HaltingNode): string | null {
  return stopped ?? sources?.find(({ halt }) => halt !== null)?.halt ?? null;
}

/** Says how a halted server of a real engine can go on. Null for any other node. */
export function adviseOnHalt(id: NodeId | null, snapshot: Snapshot): string | null {
  const node = snapshot.nodes.find((view) => view.id === id);
  if (node === undefined || findHalt(node) === null) return null;
  const { findings } = snapshot.health.shards[0]!;
  const finding = findings.find((found) => found.node === id && found.manualFix !== undefined);
  const manualFix = finding?.manualFix ?? 'remove the cause that its log names';
  const advice = endCause({ remedy: findingTrouble(node.id, snapshot)?.remedy }, `${capitalize(manualFix)}.`);
  return `${id} has halted, and does not catch up by itself. ${advice}`;
}
