import { hash48 } from '../../../lib/hash.ts';
import type { ClusterEvent } from '../../../model/event.ts';
import { parsePosition, type Position } from '../../../replication/position.ts';
import type { RecordedWrite } from './recorded-writes.ts';

/** A deletion that a log may not show, because the key was absent. */
export interface Deletion {
  /** The hash of the key. Null: it may have been any key. */
  readonly hash: number | null;
  readonly at: Position;
}

/** The first leader and those of older releases report no such deletions, so the histories count too. */
export function listDeletions(
  shard: number,
  events: readonly ClusterEvent[],
  recorded: readonly RecordedWrite[],
): readonly Deletion[] {
  const reported = events
    .filter(({ name, fields }) => name === 'deleted-absent' && (fields['shard'] ?? 0) === shard)
    .map(({ fields }) => ({
      hash: fields['hash'] as number | null,
      at: parsePosition(String(fields['after']))!,
    }));
  const own = recorded
    .filter((write) => write.shard === shard)
    .flatMap((write) => listDeletedKeys(write).map((key) => ({ hash: hash48(key), at: write.at })));
  return [...reported, ...own];
}

/** Whether a line of a history may be a deletion. A deletion of several keys is a transaction that writes null. */
export function mayDelete(line: string): boolean {
  return line.includes('"f":"delete"') || (line.includes('"f":"txn"') && line.includes('null]'));
}

function listDeletedKeys({ operation, key, value }: RecordedWrite): readonly string[] {
  if (operation === 'delete') return [key!];
  const steps = JSON.parse(value!) as readonly (readonly [string, string, unknown])[];
  return steps.flatMap(([kind, name, written]) => (kind === 'w' && written === null ? [name] : []));
}
