/**
 * Compares the status that a single-leader replica reports with the true contents of all disks, which `Ghost` mirrors.
 * For example, a leader that reports n2 at 1@n1/9 breaks a rule if the disk of n2 has only ever reached 1@n1/8.
 *
 * The `chain` of an entry is a hash of the log up to it, and a digest is a hash of all keys and values. The base of a
 * log is the last entry that was trimmed.
 */
import { type Hash48, addHash } from '../../../lib/hash.ts';
import type { DiskId } from '../../../replication/node-id.ts';
import {
  formatEpoch,
  formatPosition,
  samePosition,
  type EpochStart,
  type Position,
} from '../../../replication/log/position.ts';
import type { FollowerStatus, SingleLeaderStatus } from '../../../replication/single-leader/status.ts';
import type { Ghost } from './ghost.ts';
import { cachedPairHash } from '../memo.ts';
import type { Mirror } from './mirror.ts';
import { must } from '../must.ts';
import type { SimNode } from '../node.ts';
import { dedupeWindow } from '../../../replication/requests/limits.ts';

/** The most that a leader may send a follower unacknowledged. Defined again here, so that a wrong limit shows. */
const windowBytes = 1024 * 1024;
const windowEntries = 1024;

export class StatusRules {
  readonly #ghost: Ghost;
  /** By epoch. */
  readonly #leaders = new Map<string, DiskId>();
  /** By position and chain: the first digest that any node reported there. */
  readonly #digests = new Map<string, Hash48>();
  /** The base of each disk after its last turn. */
  readonly #bases = new Map<Mirror, number>();

  constructor(ghost: Ghost) {
    this.#ghost = ghost;
  }

  check(node: SimNode, status: SingleLeaderStatus): void {
    const mirror = this.#ghost.of(node.id);
    this.#checkOneLeader(node, status);
    this.#checkPositions(mirror, status);
    this.#checkDigest(mirror, status);
    if (status.copy?.phase === 'catching-up') checkInstalledRows(mirror);
    const hasTrimmed = mirror.baseIndex > (this.#bases.get(mirror) ?? mirror.baseIndex);
    this.#bases.set(mirror, mirror.baseIndex);
    if (hasTrimmed && status.established) checkLeaderBase(this.#ghost, status);
    for (const follower of status.followers) this.#checkFollower(status, follower);
  }

  /** Computes everything again from the whole log. This takes too long to do after every turn. */
  checkFully(mirror: Mirror): void {
    const { log, state, local } = mirror.store;
    const entries = log.read(log.base(), Number.MAX_SAFE_INTEGER);
    const facts = (): { readonly node: string } => ({ node: mirror.node });
    must(
      entries.length === mirror.entries.length - mirror.baseIndex &&
        entries.every((entry) => mirror.holds(entry)),
      'a log does not change unseen',
      facts,
    );
    must(
      JSON.stringify(log.epochs()) === JSON.stringify(epochsOf(mirror)),
      'the epoch history is that of the entries',
      facts,
    );
    const distinctDiscarded = new Set(
      local.discarded().map((entry) => `${formatPosition(entry.at)}#${entry.chain}`),
    );
    must(distinctDiscarded.size === local.discarded().length, 'an entry is discarded once', facts);
    checkTrimmedLog(mirror);

    if (mirror.appliedIndex !== mirror.last.index) return;
    must(state.size() === mirror.values.size, 'the contents are what the log makes', facts);
    let digest = 0;
    for (const [key, value] of mirror.values) digest = addHash(digest, cachedPairHash(key, value));
    must(state.digest().value === digest, 'the digest is that of the contents the log makes', facts);
  }

  #checkOneLeader(node: SimNode, status: SingleLeaderStatus): void {
    if (status.role !== 'leader') return;
    const epoch = formatEpoch(status.epoch);
    const disk = this.#leaders.get(epoch) ?? node.disk;
    this.#leaders.set(epoch, disk);
    must(disk === node.disk && status.epoch.disk === disk, 'at most one leader per epoch', () => ({
      epoch,
      leader: node.id,
      disk: node.disk,
      other: disk,
    }));
  }

  #checkPositions(mirror: Mirror, status: SingleLeaderStatus): void {
    const { committed, durable, received, applied } = status;
    const isOrdered =
      committed.index <= durable.index && durable.index <= received.index && applied.index <= received.index;
    must(isOrdered, 'committed ≤ durable ≤ received, applied ≤ received', () => ({
      node: mirror.node,
      ...formatAll({ committed, durable, received, applied }),
    }));
    for (const [name, position] of Object.entries({ committed, durable, received, applied })) {
      const isOnDisk = position.index === 0 || mirror.at(position) !== null;
      must(isOnDisk, 'what a replica says it holds is on its disk', () => ({
        node: mirror.node,
        what: name,
        ...formatAll({ position, last: mirror.last }),
      }));
    }
    must(samePosition(durable, mirror.last), 'durable is the end of the log on disk', () => ({
      node: mirror.node,
      ...formatAll({ durable, last: mirror.last }),
    }));
  }

  /**
   * A leader may know less than a follower has, but never assume more. Entries also count if the follower has cut them
   * since, under a later epoch.
   */
  #checkFollower(
    leader: SingleLeaderStatus,
    { id, disk, durable, unackedBytes, unackedEntries }: FollowerStatus,
  ): void {
    const mirror = this.#ghost.of(id);
    if (mirror.disk === disk && durable.index !== 0) {
      const known = this.#ghost.known(durable);
      const hasEntry = known !== null && mirror.holds(known.entry);
      const hasCutEntry = known !== null && known.heldBy.has(mirror) && mirror.promisedBeyond(leader.epoch);
      must(hasEntry || hasCutEntry, "a leader's match is durable on the follower's present disk", () => ({
        leader: formatEpoch(leader.epoch),
        follower: id,
        ...formatAll({ match: durable, last: mirror.last }),
      }));
    }

    // A single entry may be larger than the window.
    const isWithinWindow =
      unackedEntries <= windowEntries && (unackedBytes <= windowBytes || unackedEntries === 1);
    must(isWithinWindow, 'what a follower has not acknowledged stays within the window', () => ({
      follower: id,
      unackedEntries,
      unackedBytes,
    }));
  }

  #checkDigest(mirror: Mirror, { digest, applied }: SingleLeaderStatus): void {
    must(samePosition(digest.at, applied), 'a digest is of what was applied', () => ({
      node: mirror.node,
      ...formatAll({ at: digest.at, applied }),
    }));
    const chain = mirror.at(digest.at)?.chain ?? 0;
    const key = `${formatPosition(digest.at)}#${chain}`;
    const known = this.#digests.get(key) ?? digest.value;
    this.#digests.set(key, known);
    must(known === digest.value, 'equal position and chain, equal digest', () => ({
      node: mirror.node,
      at: key,
    }));
  }
}

function formatAll(positions: Readonly<Record<string, Position>>): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(positions).map(([name, at]) => [name, formatPosition(at)]));
}

function epochsOf(mirror: Mirror): readonly EpochStart[] {
  const starts: EpochStart[] = [];
  for (const { at } of mirror.entries) {
    const newest = starts.at(-1)?.epoch;
    if (newest === undefined || formatEpoch(newest) !== formatEpoch(at.epoch)) {
      starts.push({ epoch: { number: at.epoch.number, disk: at.epoch.disk }, firstIndex: at.index });
    }
  }
  return starts;
}

/** Checks that a log without its beginning still has all that the whole history would give it. */
function checkTrimmedLog({ store, entries, node, appliedIndex, baseIndex }: Mirror): void {
  if (baseIndex === 0) return;
  const config = entries.findLast(({ body }) => body.kind === 'config');
  must(store.log.newest('config')?.chain === config?.chain, 'a trimmed log keeps its newest config', {
    node,
  });

  // A node must recognise the newest `dedupeWindow` writes of each client, also if their entries are trimmed.
  const newest = new Map<string, number>();
  const writes = entries.slice(0, appliedIndex).flatMap((entry) => entry.writes ?? []);
  for (const { client, seq } of writes) newest.set(client, Math.max(seq, newest.get(client) ?? 0));
  const forgotten = writes.find(
    ({ client, seq }) =>
      seq > newest.get(client)! - dedupeWindow && store.state.repeated(client, seq) === null,
  );
  must(forgotten === undefined, 'a node with a trimmed log recognises repeated writes', { node, forgotten });
}

/** Called after a turn that moved the base of a leader's log. Followers trim no further than their leader allows. */
function checkLeaderBase(ghost: Ghost, { base, membership }: SingleLeaderStatus): void {
  const holders = new Set([...ghost.known(base)!.heldBy].map(({ node }) => node)).size;
  const members = membership.members.length - membership.joining.length;
  must(2 * holders > members, 'a leader trims only entries that reached a majority', {
    base: formatPosition(base),
    holders,
    members,
  });
}

/** Reads the rows themselves, because an install takes the digest and the number of keys from the sender. */
function checkInstalledRows(mirror: Mirror): void {
  const { state } = mirror.store;
  const key = [...mirror.values.keys()].find((candidate) => {
    const found = state.read({ kind: 'get', key: candidate });
    return found.kind !== 'value' || found.value !== mirror.valueAt(candidate, state.applied());
  });
  must(key === undefined, 'an installed snapshot has the whole state of its position', {
    node: mirror.node,
    key,
  });
}
