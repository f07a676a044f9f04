/**
 * An old leader that follows again must delete the entries that its new leader lacks. This is a rewind. No message
 * announces it, but three prove it:
 *
 *     n1 → n3  subscribe  log ends at 1@n1/6
 *     n3 → n1  reject     fork
 *     n1 → n3  subscribe  log ends at 1@n1/3
 */
import type { PassingMessage } from '../../../../cluster/recording/traffic.ts';
import { formatPosition, type Position } from '../../../../replication/log/position.ts';
import { parseLogEnd, type CarriedWrite } from '../../../../replication/messages/message-notes.ts';
import type { NodeId } from '../../../../replication/node-id.ts';
import { findWritten } from '../anomalies.ts';
import type { SeenOperation } from '../observation.ts';
import { justBeforeMs } from './cluster-timeline.ts';

export interface Rewind {
  readonly kind: 'rewind';
  readonly atMs: number;
  readonly node: NodeId;
  readonly shard: number;
  /** The end of the log before and after the rewind. */
  readonly oldEnd: Position;
  readonly newEnd: Position;
}

export function listRewinds(messages: readonly PassingMessage[]): readonly Rewind[] {
  const subscriptions = messages.filter((one) => one.class === 'subscribe');
  const forks = messages.filter((one) => one.class === 'reject' && one.text === 'fork');
  const rewinds = new Map<PassingMessage, Rewind>();
  for (const { to: node, shard, arrivedMs } of forks) {
    const own = subscriptions.filter((one) => one.from === node && one.shard === shard);
    const next = own.findIndex(({ sentMs }) => sentMs >= (arrivedMs ?? Infinity));
    if (next < 1) continue;
    const [oldEnd, newEnd] = [parseLogEnd(own[next - 1]!.text), parseLogEnd(own[next]!.text)];
    if (oldEnd === null || newEnd === null || newEnd.index >= oldEnd.index) continue;
    const atMs = own[next]!.sentMs - justBeforeMs;
    rewinds.set(own[next]!, { kind: 'rewind', atMs, node, shard, oldEnd, newEnd });
  }
  return [...rewinds.values()];
}

/** The last entries of a log that ends at `end`, the oldest first. They go back as far as each is a known write of one key. */
export function listLastWrites(
  end: Position,
  shard: number,
  operations: readonly SeenOperation[],
): readonly CarriedWrite[] {
  const writes: CarriedWrite[] = [];
  for (let { index } = end; ; index -= 1) {
    const at = formatPosition({ ...end, index });
    const command = operations.find(
      ({ f, answer }) => f !== 'read' && answer?.at === (shard === 0 ? at : `${shard}=${at}`),
    );
    if (command?.key == null) return writes;
    writes.unshift({ at, key: command.key, value: findWritten(command) });
  }
}
