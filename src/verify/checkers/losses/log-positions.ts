/**
 * Decides by positions in the replication log whether acknowledged writes were kept. Reads cannot show the loss of a
 * write whose key was written again, but the logs can:
 *
 *     a write was acknowledged at 1@n1/12, and in each final log epoch 2 begins at index 11    the write is lost
 *
 * That needs a history which has the position of each write, and the final contents of the logs.
 */
import type { LogRecord, Operation } from '../../history/operation.ts';
import { parsePosition, type Position } from '../../../replication/log/position.ts';
import { survivalOf, type LogHistory, type Survival } from '../../../replication/log/survival.ts';
import { parseShards } from '../../../replication/log/token.ts';
import type { Subject } from '../subject.ts';

export interface LogPositions {
  survivalOf(write: Operation): Survival;
  /**
   * Whether `read` has to show the write: the log of its node contains the write, and the read began after the write
   * had ended.
   */
  mustShow(read: Operation, write: Operation): boolean;
  /** The number of acknowledged writes that were kept, lost and undecided. */
  readonly counts: Readonly<Record<Survival, number>>;
  /** Nodes whose logs are not known. A write that only they can have is undecided. */
  readonly silent: readonly string[];
}

/** The log of each node that answered. */
type ShardLogs = ReadonlyMap<string, LogHistory>;

interface LoggedAt {
  readonly position: Position;
  readonly logs: ShardLogs;
  readonly survival: Survival;
}

/** Null: the history lacks the positions of its acknowledged writes, or the final contents of the logs. */
export function logPositionsOf({ operations, steps, logs, nodes }: Subject): LogPositions | null {
  if (logs.length === 0) return null;
  const shards = new Map<string, ShardLogs>();
  const byWrite = new Map<Operation, LoggedAt>();
  const counts = { kept: 0, lost: 0, undecided: 0 };
  for (const operation of operations) {
    const { id, outcome, at = '' } = operation;
    if (outcome !== 'ok' || steps[id]!.every(({ kind }) => kind === 'read')) continue;

    // A write has one position, in one shard.
    const [shard, positions] = Object.entries(parseShards(at) ?? {})[0] ?? [];
    const position = positions?.[0];
    if (shard === undefined || position === undefined) return null;

    const logsOfShard = shards.get(shard) ?? shardLogs(logs, shard);
    shards.set(shard, logsOfShard);
    const survival = survivalOf(position, [...logsOfShard.values()], logsOfShard.size >= nodes.length);
    counts[survival] += 1;
    byWrite.set(operation, { position, logs: logsOfShard, survival });
  }
  return {
    counts,
    silent: nodes.filter((node) => !logs.some((record) => record.node === node && record.log !== null)),
    survivalOf: (write) => byWrite.get(write)!.survival,
    mustShow(read, write) {
      const { logs: logsOfShard, position } = byWrite.get(write)!;
      const log = read.node === null ? undefined : logsOfShard.get(read.node);
      return log !== undefined && read.start > write.end && survivalOf(position, [log], false) === 'kept';
    },
  };
}

function shardLogs(records: readonly LogRecord[], shard: string): ShardLogs {
  return new Map(
    records.flatMap(({ node, shard: recordShard, log }) => {
      const history = String(recordShard) === shard && log !== null ? historyOf(log) : null;
      return history === null ? [] : [[node, history] as const];
    }),
  );
}

/** Null if a position is not valid. The log then counts as not known. */
function historyOf({ starts, last }: NonNullable<LogRecord['log']>): LogHistory | null {
  const end = parsePosition(last);
  const firsts = starts.flatMap((start) => parsePosition(start) ?? []);
  if (end === null || firsts.length < starts.length) return null;
  return { epochs: firsts.map(({ epoch, index }) => ({ epoch, firstIndex: index })), last: end };
}
