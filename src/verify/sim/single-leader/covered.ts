/**
 * Decides whether a leader may acknowledge an entry. It computes the acknowledgement rule (`sync`) again, from the true
 * contents of the disks instead of the leader's beliefs. Example: with `sync=2`, an entry is covered once two followers
 * have it on disk.
 */
import type { Entry } from '../../../replication/log/entry.ts';
import type { Epoch } from '../../../replication/log/position.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { DiskConfig } from './disk-configs.ts';
import type { Ghost } from './ghost.ts';
import type { JudgedTurn } from './judged-turn.ts';

/** The number of followers that the acknowledgement rule asks for. */
export function countNeededFollowers({ settings: { sync }, full, majority }: DiskConfig): number {
  if (sync.kind === 'count') return sync.count;
  const others = full.length - 1;
  return { none: 0, all: others, majority: majority - 1, node: Math.min(1, others) }[sync.kind];
}

/** `ghost` knows all disks. `copies`: how many nodes have the entry, with the leader, according to the leader's reply. */
export function isCovered(
  ghost: Ghost,
  turn: JudgedTurn,
  entry: Entry,
  copies = Number.POSITIVE_INFINITY,
): boolean {
  // A degraded leader has given up waiting for its followers, as `on-sync-lost=degrade` allows.
  if (turn.before?.degraded === true || turn.after?.degraded === true) return true;

  // The settings may have changed within the turn, so any of them will do.
  const leader = turn.mirror.node;
  for (const config of turn.configs) {
    const { sync, ack, failover } = config.settings;
    if (sync.kind === 'none') return true;

    const holders = ghost.holders(entry, leader, ack === 'applied', config.counts);
    if (Math.min(holders.length, copies - 1) < countNeededFollowers(config)) continue;
    if (sync.kind === 'node' && sync.node !== leader && !holders.includes(sync.node)) continue;

    // Raft 5.4.2: copies protect nothing from an election before a majority has an entry of the leader's own epoch.
    const needsOwnEpoch = sync.kind === 'majority' || failover === 'quorum';
    if (!needsOwnEpoch || turn.led.some((epoch) => hasMajorityForEpoch(ghost, epoch, leader, config)))
      return true;
  }
  return false;
}

function hasMajorityForEpoch(
  ghost: Ghost,
  epoch: Epoch,
  leader: NodeId,
  { counts, majority }: DiskConfig,
): boolean {
  const epochStart = ghost.startingLog(epoch)?.at(-1);
  return epochStart !== undefined && 1 + ghost.holders(epochStart, leader, false, counts).length >= majority;
}
