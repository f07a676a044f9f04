import { randomUUID } from 'node:crypto';
import { isNewerFormat } from '../../../lib/format-version.ts';
import {
  compareEpochs,
  containsAt,
  formatPosition,
  parsePosition,
  sameEpoch,
  zeroEpoch,
  zeroPosition,
  type Epoch,
  type Position,
} from '../../../replication/log/position.ts';
import type { LogHistory } from '../../../replication/log/survival.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { ownPrefix, type StoreTransaction } from './store-transaction.ts';

export interface SinkSource {
  /** Identifies the cluster's data. With other data, the same position means another transaction. */
  readonly life: string;
  readonly shard: number;
  /** The name of the rule's file, without its folder. */
  readonly rule: string | null;
}

/**
 * The store keeps the last applied position of each epoch. So two leaders each have their own position, and the part
 * that their logs have in common is applied only once.
 */
export interface SinkProgress {
  /** The oldest epoch first. */
  readonly positions: readonly Position[];
  /** The highest fencing token that came with an applied transaction. */
  readonly highestEpoch: Epoch;
  /** The store has a part of a snapshot, so its documents belong to no position. Only a snapshot can follow. */
  readonly isCopying: boolean;
  /** Changes with each write of a sink for this shard. */
  readonly stamp: string;
  /** Marks a part of a snapshot, and returns the new stamp. */
  markCopying(token: Epoch): Promise<string>;
  /** Ends a snapshot: the store then has exactly this log. */
  restartAt(log: LogHistory, token: Epoch): Promise<void>;
  has(at: Position): boolean;
  advance(at: Position, token: Epoch): Promise<void>;
}

interface Kept extends Omit<SinkSource, 'shard'> {
  /** Absent in the stores of replab 0.1.0, which have format 1. */
  readonly schema?: string;
  readonly copying?: Readonly<Record<number, string | undefined>>;
  readonly shards: Readonly<Record<number, readonly string[]>>;
  readonly tokens?: Readonly<Record<number, Epoch>>;
}

/** The version of all bookkeeping in a store. */
const schema = 'replab.sink-progress/1';
const progressKey = { collection: `${ownPrefix}sink`, id: 'progress' };

export async function readSinkProgress(
  pending: StoreTransaction,
  { life: incarnation, shard, rule }: SinkSource,
): Promise<SinkProgress> {
  const kept: Kept = (await pending.get<Kept>(progressKey)) ?? { life: incarnation, rule, shards: {} };
  const found: unknown = kept.schema ?? schema;
  if (isNewerFormat(found, schema)) throw new ReplabError('sink-newer', { found, known: schema });
  if (found !== schema)
    throw new ReplabError('sink-misfit', {
      detail: `its progress has the unknown format ${JSON.stringify(found)}`,
    });
  if (kept.life !== incarnation) throw new ReplabError('sink-foreign');
  if (kept.rule !== rule) throw new ReplabError('sink-other-rule', { kept: kept.rule, given: rule });
  const positions = (kept.shards[shard] ?? []).map((text) => parsePosition(text)!);
  const highestEpoch = kept.tokens?.[shard] ?? positions.at(-1)?.epoch ?? zeroEpoch;
  const write = (reached: readonly Position[], token: Epoch, mark?: string): Promise<void> =>
    pending.set(progressKey, {
      schema,
      life: incarnation,
      rule,
      shards: { ...kept.shards, [shard]: reached.map(formatPosition) },
      tokens: { ...kept.tokens, [shard]: compareEpochs(token, highestEpoch) > 0 ? token : highestEpoch },
      copying: { ...kept.copying, [shard]: mark },
    } satisfies Kept);
  return {
    positions,
    highestEpoch,
    isCopying: kept.copying?.[shard] !== undefined,
    stamp: kept.copying?.[shard] ?? JSON.stringify(positions),
    async markCopying(token) {
      const mark = randomUUID();
      await write(positions, token, mark);
      return mark;
    },
    restartAt({ epochs, last }, token) {
      const begun = epochs.filter(({ firstIndex }) => firstIndex <= last.index);
      return write(
        begun.map(({ epoch }, i) => ({ epoch, index: (begun[i + 1]?.firstIndex ?? last.index + 1) - 1 })),
        token,
      );
    },
    has: (at) => positions.some(({ epoch, index }) => sameEpoch(epoch, at.epoch) && index >= at.index),
    advance(at, token) {
      const others = positions.filter(({ epoch }) => !sameEpoch(epoch, at.epoch));
      return write(
        [...others, at].toSorted((a, b) => compareEpochs(a.epoch, b.epoch)),
        token,
      );
    },
  };
}

/** The position of this log after which the store has applied nothing. */
export function findResumption({ positions }: SinkProgress, { epochs }: LogHistory): Position {
  for (const { epoch, index } of positions.toReversed()) {
    const i = epochs.findIndex((start) => sameEpoch(start.epoch, epoch));
    if (i >= 0) return { epoch, index: Math.min(index, (epochs[i + 1]?.firstIndex ?? Infinity) - 1) };
  }
  return zeroPosition;
}

/** The applied positions that this log has gone on without. The store cannot take their changes back. */
export function findAbandoned(
  { positions }: SinkProgress,
  { epochs, last }: LogHistory,
): readonly Position[] {
  return positions.filter(
    (at) => compareEpochs(at.epoch, last.epoch) < 0 && containsAt(epochs, last, at) === 'forked',
  );
}
