import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { endCause } from '../../control/errors/error-definition.ts';
import { findingTrouble } from '../trouble.ts';
import { capitalize } from '../../../lib/text.ts';

/** A server with several sources can halt for each of them. */
type HaltingNode = NodeView & { readonly sources?: readonly { readonly halt: string | null }[] | null };

/** Why a server applies no more transactions; null if it goes on. */
export function findHalt({ stopped, sources }: HaltingNode): string | null {
  return stopped ?? sources?.find(({ halt }) => halt !== null)?.halt ?? null;
}

/** Says how a halted server of a real engine can go on. Null for any other node. */
export function adviseOnHalt(id: NodeId | null, snapshot: Snapshot): string | null {
  const node = snapshot.nodes.find((one) => one.id === id);
  if (node === undefined || findHalt(node) === null) return null;
  const { findings } = snapshot.health.shards[0]!;
  const finding = findings.find((one) => one.node === id && one.manualFix !== undefined);
  const own = finding?.manualFix ?? 'remove the cause that its log names';
  const advice = endCause({ remedy: findingTrouble(node.id, snapshot)?.remedy }, `${capitalize(own)}.`);
  return `${id} has halted, and does not catch up by itself. ${advice}`;
}
