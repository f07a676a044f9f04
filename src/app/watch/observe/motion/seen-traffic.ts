import { TrafficFollower, type FollowedTraffic } from '../../../../cluster/recording/follow-traffic.ts';
import { findJournals } from '../../../../cluster/recording/files.ts';
import { readRecordedSnapshots } from '../../../../cluster/recording/read-snapshots.ts';
import { snapshotJournal } from '../../../../cluster/state/recording-facts.ts';
import type { Snapshot } from '../../../../model/snapshot.ts';
import { readChangeRecords, type ChangeRecord } from './change-records.ts';
import { isNewer, isUnchanged } from './compare-snapshots.ts';

export interface SeenTraffic extends FollowedTraffic {
  /** The snapshots since the poll before, with their times on the axis. A live screen has only that of its poll. */
  readonly snapshots?: readonly Snapshot[];
  /** The times of the changes that these snapshots show. */
  readonly changes?: readonly ChangeRecord[];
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
  #last: Snapshot | null = null;

  constructor(dir: string, use: keyof typeof maxBytes) {
    this.#dir = dir;
    this.#use = use;
  }

  /** Takes the snapshot of the same poll. Undefined if the cluster has no recording. */
  read(snapshot: Snapshot): SeenTraffic | undefined {
    const follower = (this.#follower ??= TrafficFollower.open(this.#dir, maxBytes[this.#use]));
    if (follower === null) return undefined;
    const traffic = follower.read(follower.nowMs() - rateWindowMs - recordsLateMs);
    const [last, own] = [this.#last, { ...snapshot, tMs: traffic.atMs }];
    this.#last = own;
    if (last === null) return traffic;
    const files = this.#use === 'live' ? [] : (findJournals(this.#dir).get(snapshotJournal) ?? []);
    const recorded = readRecordedSnapshots(files, []).filter(
      (one) => isNewer(one, last) && isNewer(own, one),
    );
    const snapshots = [...recorded, own];
    const hasChanged = snapshots.some((one) => !isUnchanged(last, one));
    return { ...traffic, snapshots, changes: hasChanged ? readChangeRecords(this.#dir, last.events) : [] };
  }
}

/** The last of these polls, with the traffic of all of them. So a film can span several polls. */
export function joinPolls<Poll extends { readonly traffic?: SeenTraffic }>(polls: readonly Poll[]): Poll {
  const [last, all] = [polls.at(-1)!, polls.flatMap(({ traffic }) => traffic ?? [])];
  if (last.traffic === undefined) return last;
  // A later poll knows more about the same message.
  const messages = new Map(
    all.flatMap((poll) => poll.messages).map((one) => [`${one.from} ${one.sentMs}`, one]),
  );
  const answers = new Map(all.flatMap((poll) => poll.answers).map((one) => [`${one.node} ${one.atMs}`, one]));
  const traffic: SeenTraffic = {
    ...last.traffic,
    messages: [...messages.values()].toSorted((a, b) => a.sentMs - b.sentMs),
    answers: [...answers.values()].toSorted((a, b) => a.atMs - b.atMs),
    snapshots: all.flatMap(({ snapshots = [] }) => snapshots),
    changes: all.flatMap(({ changes = [] }) => changes),
  };
  return { ...last, traffic };
}
