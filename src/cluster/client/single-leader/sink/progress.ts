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
} from '../../../../replication/position.ts';
import type { LogHistory } from '../../../../replication/survival.ts';
import { ReplabError } from '../../../control/errors.ts';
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
  has(at: Position): boolean;
  advance(at: Position, token: Epoch): Promise<void>;
}

interface Kept extends Omit<SinkSource, 'shard'> {
  readonly shards: Readonly<Record<number, readonly string[]>>;
  readonly tokens?: Readonly<Record<number, Epoch>>;
}

const progressKey = { collection: `${ownPrefix}sink`, id: 'progress' };

export async function readSinkProgress(
  pending: StoreTransaction,
  { life, shard, rule }: SinkSource,
): Promise<SinkProgress> {
  const kept: Kept = (await pending.get<Kept>(progressKey)) ?? { life, rule, shards: {} };
  if (kept.life !== life) throw new ReplabError('sink-foreign');
  if (kept.rule !== rule) throw new ReplabError('sink-other-rule', { kept: kept.rule, given: rule });
  const positions = (kept.shards[shard] ?? []).map((text) => parsePosition(text)!);
  const highestEpoch = kept.tokens?.[shard] ?? positions.at(-1)?.epoch ?? zeroEpoch;
  return {
    positions,
    highestEpoch,
    has: (at) => positions.some(({ epoch, index }) => sameEpoch(epoch, at.epoch) && index >= at.index),
    advance(at, token) {
      const others = positions.filter(({ epoch }) => !sameEpoch(epoch, at.epoch));
      const texts = [...others, at].toSorted((a, b) => compareEpochs(a.epoch, b.epoch)).map(formatPosition);
      return pending.set(progressKey, {
        life,
        rule,
        shards: { ...kept.shards, [shard]: texts },
        tokens: { ...kept.tokens, [shard]: compareEpochs(token, highestEpoch) > 0 ? token : highestEpoch },
      } satisfies Kept);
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
