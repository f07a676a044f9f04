/**
 * Measures replication lag in entries, bytes and time. Clocks of nodes may differ, so the time comes from the observer's
 * own samples of where the leader's log ended.
 *
 * Example: the leader's log was seen to end at entry 10 at 1000 ms, and at 14 at 1200 ms. At 1500 ms, a follower with 12
 * entries is 2 entries and 300 ms behind: the first sample that it lacks is that old.
 */
import { containsAt, forkOf, sameEpoch, type EpochStart, type Position } from '../../log/position.ts';
import { aheadOf, type AnsweredNode } from '../operator/promotion.ts';
import type { SingleLeaderStatus } from '../status.ts';
import type { LagView, ShortfallView } from './view.ts';

/** An end of the newest leader's log, and the time at which it was first seen. */
export interface LeaderSample {
  readonly atMs: number;
  readonly last: Position;
}

/** Ends of the newest leader's log, the oldest first, each with a higher index than the one before. */
export type LeaderHistory = readonly LeaderSample[];

const maxSamples = 4096;

/**
 * Adds a sample if the log has grown. `epochs` belong to the log of the sample. If another node leads now, only those
 * old samples stay that are also in its log. So the lag of a replica does not begin again with the new leader.
 */
export function addSample(
  history: LeaderHistory,
  sample: LeaderSample,
  epochs: readonly EpochStart[],
): LeaderHistory {
  const newest = history.at(-1);
  if (newest === undefined) return [sample];
  if (!sameEpoch(newest.last.epoch, sample.last.epoch)) {
    return [...history.filter(({ last }) => containsAt(epochs, sample.last, last) === 'yes'), sample];
  }
  if (sample.last.index <= newest.last.index) return history;

  const grown = [...history, sample];
  if (grown.length <= maxSamples) return grown;
  // Only the older half loses samples. So a long lag becomes less exact, but by no more than the time between two
  // samples.
  return grown.filter((_, i) => i >= maxSamples / 2 || i % 2 === 0);
}

/**
 * For how long the leader has had an entry that a log ending at `index` lacks; 0 if there is none. The true time can be
 * longer, by at most the time between two samples.
 */
export function behindMs(history: LeaderHistory, index: number, nowMs: number): number {
  const first = history.find(({ last }) => last.index > index);
  // Less than a millisecond must not become 0, which means that the log lacks nothing.
  return first === undefined ? 0 : Math.max(1, Math.round(nowMs - first.atMs));
}

/** How far a replica is behind the leader, according to their answers. The leader was asked first. */
export function lagOf(
  replica: SingleLeaderStatus,
  leader: SingleLeaderStatus,
  history: LeaderHistory,
  nowMs: number,
): LagView {
  if (isCaughtUp(replica, leader)) {
    const appliedMs =
      replica.applied.index >= leader.received.index ? 0 : behindMs(history, replica.applied.index, nowMs);
    return { entries: 0, bytes: 0, receivedMs: 0, appliedMs, forked: false };
  }

  const fork = forkOf(replica.epochs, replica.received, leader.epochs, leader.received);
  const forked = containsAt(leader.epochs, leader.received, replica.received) === 'forked';
  const common = Math.min(fork.index, replica.received.index);
  return {
    entries: leader.received.index - common,
    // A forked log has other entries with another size, so the difference would mean nothing.
    bytes: forked ? null : Math.max(0, leader.logBytes - replica.logBytes),
    receivedMs: behindMs(history, common, nowMs),
    appliedMs: behindMs(history, Math.min(common, replica.applied.index), nowMs),
    forked,
  };
}

/**
 * A lower bound of a replica's lag, for use while no leader answers. It compares the replica with the last answer of
 * each disk, including those of nodes that are down. Null if no disk was ahead of it.
 */
export function findShortfall(
  replica: AnsweredNode,
  lastAnswers: readonly AnsweredNode[],
): ShortfallView | null {
  const ahead = aheadOf(replica, lastAnswers);
  if (ahead === null) return null;
  const atLeast = lagOf(replica.status, ahead.status, [], 0).entries ?? 0;
  return atLeast > 0 ? { node: ahead.id, atLeast } : null;
}

/**
 * True if the replica's log contains everything that the leader's log had when the leader answered. It may contain
 * more, because the leader was asked first.
 */
export function isCaughtUp(replica: SingleLeaderStatus, leader: SingleLeaderStatus): boolean {
  return containsAt(replica.epochs, replica.received, leader.received) === 'yes';
}
