import { diskName, noDisk, parseDisk, type DiskId } from '../node-id.ts';

/**
 * Identifies one leadership by a number and the disk that leads. Because of the disk, two promotions that choose the
 * same number still have different epochs. Raft calls this a term, Kafka a leader epoch, PostgreSQL a timeline.
 */
export interface Epoch {
  readonly number: number;
  readonly disk: DiskId;
}

/**
 * A position in a replication log. Only elections compare positions by order. Whether a log contains a position is a
 * different question, which `containsAt` answers.
 */
export interface Position {
  readonly epoch: Epoch;
  readonly index: number;
}

/** Where an epoch begins in one log. The epoch history of a log is the list of these, ascending. */
export interface EpochStart {
  readonly epoch: Epoch;
  readonly firstIndex: number;
}

/** `forked`: this log went on under another epoch without the entry at that position. */
export type Containment = 'yes' | 'not-yet' | 'forked' | 'trimmed';

export const zeroEpoch: Epoch = { number: 0, disk: noDisk };
/** Before the first entry of every log. */
export const zeroPosition: Position = { epoch: zeroEpoch, index: 0 };

export function compareEpochs(a: Epoch, b: Epoch): number {
  return a.number - b.number || a.disk - b.disk;
}

export function sameEpoch(a: Epoch, b: Epoch): boolean {
  return a.number === b.number && a.disk === b.disk;
}

/** Compares the epoch first, then the index, as elections do (Raft 5.4.1). */
export function comparePositions(a: Position, b: Position): number {
  return compareEpochs(a.epoch, b.epoch) || a.index - b.index;
}

export function samePosition(a: Position, b: Position): boolean {
  return a.index === b.index && sameEpoch(a.epoch, b.epoch);
}

/** `4@n2`; `4@n2.2` for an epoch taken by n2's second disk. */
export function formatEpoch(epoch: Epoch): string {
  return `${epoch.number}@${diskName(epoch.disk)}`;
}

/** `4@n2/120`. */
export function formatPosition(position: Position): string {
  return `${formatEpoch(position.epoch)}/${position.index}`;
}

export function parseEpoch(text: string): Epoch | null {
  const match = /^(\d{1,15})@([^/]+)$/.exec(text);
  const disk = match === null ? null : parseDisk(match[2]!);
  return disk === null ? null : { number: Number(match![1]), disk };
}

/** The inverse of `formatPosition`; null if `text` is not a position. */
export function parsePosition(text: string): Position | null {
  const match = /^(.+)\/(\d{1,15})$/.exec(text);
  const epoch = match === null ? null : parseEpoch(match[1]!);
  return epoch === null ? null : { epoch, index: Number(match![2]) };
}

/** The epoch of the entry at `index` in a log with this history; `zeroEpoch` for index 0. */
export function epochAt(epochs: readonly EpochStart[], index: number): Epoch {
  for (let i = epochs.length - 1; i >= 0; i -= 1) {
    if (epochs[i]!.firstIndex <= index) return epochs[i]!.epoch;
  }
  return zeroEpoch;
}

/**
 * Whether a log with this history, ending at `last`, has the entry at `position`. Comparing positions by order cannot
 * tell: a log that ends at `5@n2/200` lacks `4@n1/120` if its epoch `5@n2` began at entry 111.
 */
export function containsAt(
  epochs: readonly EpochStart[],
  last: Position,
  position: Position,
): Exclude<Containment, 'trimmed'> {
  if (position.index === 0) return 'yes';
  if (position.index <= last.index) {
    return sameEpoch(epochAt(epochs, position.index), position.epoch) ? 'yes' : 'forked';
  }
  return compareEpochs(last.epoch, position.epoch) > 0 ? 'forked' : 'not-yet';
}

/**
 * The highest (epoch, index) that two logs have in common (Kafka KIP-101). It lies in the newest epoch that both have:
 * two logs of one cluster have the same entries in an epoch, up to where the first of them leaves it or ends.
 */
export function forkOf(
  mine: readonly EpochStart[],
  myLast: Position,
  theirs: readonly EpochStart[],
  theirLast: Position,
): Position {
  for (let i = mine.length - 1; i >= 0; i -= 1) {
    const { epoch } = mine[i]!;
    const j = theirs.findIndex((start) => sameEpoch(start.epoch, epoch));
    if (j < 0) continue;
    const index = Math.min(lastIndexOfEpoch(mine, i, myLast), lastIndexOfEpoch(theirs, j, theirLast));
    return { epoch, index };
  }
  return zeroPosition;
}

export function lastIndexOfEpoch(epochs: readonly EpochStart[], i: number, last: Position): number {
  return i + 1 < epochs.length ? epochs[i + 1]!.firstIndex - 1 : last.index;
}
