/**
 * Session tokens, for read-your-writes and monotonic reads. A *token* is a position that a client has seen, such as
 * `4@n1/120`: entry 120, written in the epoch `4@n1`. A replica may serve the client only if its log contains all of the
 * client's tokens.
 *
 * Comparing by order is not enough. A log that ends at `5@n2/200` is further than `4@n1/120`. But if it left the epoch
 * `4@n1` after entry 110, it will never have that entry, and the token is `lost`.
 */
import {
  compareEpochs,
  comparePositions,
  containsAt,
  epochAt,
  formatPosition,
  parseEpoch,
  parsePosition,
  sameEpoch,
  type Epoch,
  type EpochStart,
  type Position,
} from './position.ts';

/**
 * For each shard, the positions of writes that a session has seen. A log must contain them to serve the session. The
 * last position of an epoch implies the others of that epoch. Positions of several epochs are all kept, because one of
 * them may be lost while the others are not.
 */
export type ShardPositions = Readonly<Record<string, readonly Position[]>>;

/** The shard of a cluster that has only one. */
const onlyShard = '0';

const shardPattern = /^(0|[1-9]\d{0,3})$/;

/** Whether `text` is a shard in the form that tokens use. Each shard has one name: `01` is not valid. */
export function isShardName(text: string): boolean {
  return shardPattern.test(text);
}

/** `0=1@n1/3`; several positions have commas between them. */
export function formatShards(shards: ShardPositions): string {
  return Object.entries(shards)
    .flatMap(([shard, positions]) => positions.map((position) => `${shard}=${formatPosition(position)}`))
    .join(',');
}

/**
 * The position of a write, in a form that `parseShards` reads: `1@n1/12`, or `1=1@n2/4` in another shard than the first.
 */
export function formatShardPosition(shard: number, position: Position): string {
  const text = formatPosition(position);
  return String(shard) === onlyShard ? text : `${shard}=${text}`;
}

/** The inverse of `formatShards`. A position without a shard belongs to the only shard. Null for any other text. */
export function parseShards(text: string): ShardPositions | null {
  const shards: Record<string, readonly Position[]> = {};
  for (const [shard, position] of partsOf(text, parsePosition)) {
    if (position === null) return null;
    shards[shard] = withSeen(shards[shard] ?? [], position);
  }
  return shards;
}

/** For each shard, the highest epoch that a client has seen. */
export type ShardEpochs = Readonly<Record<string, Epoch>>;

/** Reads `4@n2`, for the only shard, or `0=4@n2,1=5@n3`. Null for any other text. */
export function parseShardEpochs(text: string): ShardEpochs | null {
  const shards: Record<string, Epoch> = {};
  for (const [shard, epoch] of partsOf(text, parseEpoch)) {
    if (epoch === null || Object.hasOwn(shards, shard)) return null;
    shards[shard] = epoch;
  }
  return shards;
}

/** Each part of the text with its shard; the value is null if the part cannot be read. */
function partsOf<T>(
  text: string,
  parse: (part: string) => T | null,
): readonly (readonly [shard: string, value: T | null])[] {
  return text.split(',').map((part) => {
    const [shard = '', value = ''] = part.includes('=') ? part.split('=', 2) : [onlyShard, part];
    return [shard, isShardName(shard) ? parse(value) : null];
  });
}

/**
 * Adds a position to those that were seen, and keeps only the last one of each epoch. Index 0 is before the first
 * entry, so there is nothing to see.
 */
export function withSeen(seen: readonly Position[], position: Position): readonly Position[] {
  if (position.index === 0) return seen;
  const same = seen.find(({ epoch }) => sameEpoch(epoch, position.epoch));
  if (same === undefined) return [...seen, position];
  return same.index >= position.index ? seen : seen.map((earlier) => (earlier === same ? position : earlier));
}

/** Keeps only the last position. All of them must be in one log, so that the last one implies the others. */
export function furthest(seen: readonly Position[]): readonly Position[] {
  return seen.toSorted(comparePositions).slice(-1);
}

/** The facts about a log that `checkToken` needs. */
export interface TokenView {
  readonly epochs: readonly EpochStart[];
  readonly last: Position;
  readonly applied: Position;
}

export type TokenCheck =
  | { readonly held: 'yes' }
  | { readonly held: 'not-yet' | 'lost'; readonly token: Position; readonly forkedAt: Position };

const yes: TokenCheck = { held: 'yes' };

/** Whether a replica with this log may serve a session that has seen `tokens`. The worst result of any token counts. */
export function checkToken(view: TokenView, tokens: readonly Position[]): TokenCheck {
  const checks = tokens.map((token) => checkPosition(view, token));
  return checks.find(({ held }) => held === 'lost') ?? checks.find(({ held }) => held === 'not-yet') ?? yes;
}

function checkPosition({ epochs, last, applied }: TokenView, token: Position): TokenCheck {
  const held = containsAt(epochs, last, token);
  if (held === 'yes' && applied.index >= token.index) return yes;
  const forkedAt = forkBefore(epochs, last, token);

  // A fork proves the loss only if this log has reached the token's epoch. A log with only lower epochs may yet be
  // rewound, and then get the entry.
  const lost = held === 'forked' && compareEpochs(last.epoch, token.epoch) >= 0;
  return { held: lost ? 'lost' : 'not-yet', token, forkedAt };
}

/** The last position that this log may share with the log that had the token. It lies before this log's first later epoch. */
function forkBefore(epochs: readonly EpochStart[], last: Position, token: Position): Position {
  const next = epochs.find(({ epoch }) => compareEpochs(epoch, token.epoch) > 0);
  const end = next === undefined ? last.index : next.firstIndex - 1;
  // A log without the token's epoch cannot have the token's own entry.
  const hasEpoch = epochs.some(({ epoch }) => sameEpoch(epoch, token.epoch));
  const index = Math.min(end, hasEpoch ? token.index : token.index - 1);
  return { epoch: epochAt(epochs, index), index };
}
