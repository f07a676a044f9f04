/**
 * A replication slot keeps all WAL that its consumer has not read. If the consumer is gone, the disk fills up while every
 * node is healthy. So it is a finding: `n1 keeps 31.2 MB of WAL for the inactive slot forgotten`.
 */
import { describeBytes } from '../../lib/size.ts';
import { count } from '../../lib/text.ts';
import type { NodeId } from '../node-id.ts';
import { quotedKind, type ReportedFinding } from './observer.ts';

/** A slot without a connected consumer. */
export interface InactiveSlot {
  readonly name: string;
  /** The WAL that the server cannot remove because of it. */
  readonly bytes: number;
}

/** The part of a server's status that concerns its replication slots. */
export interface SlotStatus {
  /** The slots that keep much WAL, the largest first. */
  readonly inactiveSlots?: readonly InactiveSlot[];
  /** The nodes whose slots it has invalidated, so that they can never get the rest of its log. */
  readonly lostReaders?: readonly NodeId[];
}

export function listSlotFindings(
  servers: readonly { readonly id: NodeId; readonly status: SlotStatus }[],
): readonly ReportedFinding[] {
  const found: ReportedFinding[] = [];
  const caution = { level: 'caution', next: null, kind: quotedKind } as const;
  for (const { id, status } of servers) {
    for (const reader of status.lostReaders ?? []) {
      const text = `needs a part of the log that ${id} has removed: its slot is invalidated`;
      found.push({ ...caution, node: reader, text });
    }

    // All slots of a server keep the same WAL files, so the largest gives the amount.
    const [largest, ...others] = status.inactiveSlots ?? [];
    if (largest === undefined) continue;
    const size = describeBytes(largest.bytes);
    const more = others.length === 0 ? '' : ` and ${count(others.length, 'other')}`;
    const text = `keeps ${size} of WAL for the inactive slot ${largest.name}${more}`;
    found.push({
      ...caution,
      node: id,
      text,
      brief: `slot ${largest.name} keeps ${size}`,
    });
  }
  return found;
}
