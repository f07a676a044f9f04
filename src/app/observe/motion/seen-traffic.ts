import { TrafficFollower, type FollowedTraffic } from '../../../cluster/recording/follow-traffic.ts';
import { readClusterPhases, type ClusterPhase } from './phases.ts';

export interface SeenTraffic extends FollowedTraffic {
  /** The states of the nodes and faults since the poll before, the oldest first. Only labs read them. */
  readonly phases?: readonly ClusterPhase[];
}

/** A live screen and a replay count the writes of this time for the rate on a link. */
export const rateWindowMs = 1000;
/** A node may write its records this late. */
export const recordsLateMs = 100;

/** The bytes of journals that one poll reads. A live screen looks often, and a step of a lab can have a whole load. */
const maxBytes = { live: 1 << 20, steps: 16 << 20 } as const;

/** Gives each poll of one cluster the messages since the poll before. */
export class TrafficReader {
  readonly #dir: string;
  readonly #use: keyof typeof maxBytes;
  #follower: TrafficFollower | null = null;
  #lastMs = 0;

  constructor(dir: string, use: keyof typeof maxBytes) {
    this.#dir = dir;
    this.#use = use;
  }

  /** Undefined if the cluster has no recording. */
  read(): SeenTraffic | undefined {
    const follower = (this.#follower ??= TrafficFollower.open(this.#dir, maxBytes[this.#use]));
    if (follower === null) return undefined;
    const sinceMs = this.#lastMs;
    const traffic = follower.read(follower.nowMs() - rateWindowMs - recordsLateMs);
    this.#lastMs = traffic.atMs;
    return this.#use === 'live' ? traffic : { ...traffic, phases: readClusterPhases(this.#dir, sinceMs) };
  }
}
