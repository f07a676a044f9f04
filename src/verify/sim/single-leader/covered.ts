import type { Entry } from '../../../replication/log/entry.ts';
import type { DiskConfig } from './disk-configs.ts';
import type { Ghost } from './ghost.ts';
import type { JudgedTurn } from './judged-turn.ts';

/** The number of followers that the acknowledgement rule asks for. */
export function countNeededFollowers({ settings: { sync }, full, majority }: DiskConfig): number {
  if (sync.kind === 'count') return sync.count;
  const others = full.length - 1;
  return { none: 0, all: others, majority: majority - 1, node: Math.min(1, others) }[sync.kind];
}

/** Computes a leader's acknowledgement rule again, from the contents of the disks and the `copies` of an answer. */
export function isCovered(
  ghost: Ghost,
  { before, after, configs, led, mirror }: JudgedTurn,
  entry: Entry,
  copies = Number.POSITIVE_INFINITY,
): boolean {
  if (before?.degraded === true || after?.degraded === true) return true;
  return configs.some((config) => {
    const { sync, ack, failover } = config.settings;
    if (sync.kind === 'none') return true;
    const holders = ghost.holders(entry, mirror.node, ack === 'applied', config.counts);
    if (Math.min(holders.length, copies - 1) < countNeededFollowers(config)) return false;
    if (sync.kind === 'node' && sync.node !== mirror.node && !holders.includes(sync.node)) return false;
    if (sync.kind !== 'majority' && failover !== 'quorum') return true;
    // Raft 5.4.2: copies protect nothing from an election before a majority has an entry of the leader's own epoch.
    return led.some((epoch) => {
      const start = ghost.branch(epoch)?.at(-1);
      return (
        start !== undefined &&
        1 + ghost.holders(start, mirror.node, false, config.counts).length >= config.majority
      );
    });
  });
}
