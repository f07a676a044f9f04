/**
 * Plans the faults of a challenge, as commands of replab with a start and a duration. "Nemesis" is Jepsen's word for a
 * source of faults. With an interval of 1 s, `kill` and `pause` may give `kill n2` at 400 ms and `pause n0` at 2100 ms.
 */
import type { Rng } from '../../lib/rng.ts';

/** One fault of a challenge. */
export interface PlannedFault {
  readonly atMs: number;
  readonly forMs: number;
  /** The command that begins it, without the word `replab`: `kill`, `pause`, or a fault of the network. */
  readonly begin: string;
}

export interface FaultSetting {
  readonly nodes: readonly string[];
  /** All faults have ended by this time. */
  readonly forMs: number;
  readonly rng: Rng;
}

const nemeses = {
  partition(nodes, rng) {
    const size = rng.chance(0.5) ? 1 : Math.floor(nodes.length / 2);
    return `partition ${nodes.slice(0, size).join()}`;
  },
  kill: ([node]) => `kill ${node}`,
  pause: ([node]) => `pause ${node}`,
} as const satisfies Record<string, (shuffled: readonly string[], rng: Rng) => string>;

export type NemesisName = keyof typeof nemeses;

export const nemesisNames = Object.keys(nemeses) as readonly NemesisName[];

/** The nodes that the fault stops or cuts off. A fault of single links, such as `n0:n1`, has none. */
export function listHitNodes(command: string): readonly string[] {
  const target = command.split(' ')[1]!;
  return target.includes(':') ? [] : target.split(',');
}

/** Holds back all messages between the leader n0 and a follower. They arrive when the fault ends, so none is lost. */
export function holdBack(follower: string): string {
  return `link n0:${follower} --both --delay 5s --add`;
}

/** Holds back the messages of one direction until the fault ends. Each side is a list such as `n0,n1`. */
export function holdMessages(from: string, to: string): string {
  return `link ${from}:${to} --delay 60s --add`;
}

export function shuffleNodes(nodes: readonly string[], rng: Rng): readonly string[] {
  const ranked = nodes.map((node) => ({ node, rank: rng.next() }));
  return ranked.toSorted((a, b) => a.rank - b.rank).map(({ node }) => node);
}

/** Calm times and faults alternate, and each lasts about `intervalMs`: less, if the run is too short for every kind. */
export function planNemeses(
  names: readonly NemesisName[],
  intervalMs: number,
  { nodes, forMs, rng }: FaultSetting,
): readonly PlannedFault[] {
  const periodMs = Math.min(intervalMs, forMs / (2 * names.length + 1));
  // A duration between `low` and `high` periods, rounded up to 10 ms.
  const drawMs = (low: number, high: number): number =>
    Math.ceil(((low + rng.next() * (high - low)) * periodMs) / 10) * 10;

  const faults: PlannedFault[] = [];
  // The first calm time is short, so that each kind of fault occurs.
  let atMs = drawMs(0.3, 0.6);
  while (names.length > 0 && atMs + periodMs / 4 < forMs) {
    const lastsMs = Math.min(drawMs(0.7, 1.3), forMs - atMs);
    const createCommand = nemeses[names[faults.length % names.length]!];
    faults.push({ atMs, forMs: lastsMs, begin: createCommand(shuffleNodes(nodes, rng), rng) });
    atMs += lastsMs;
    atMs += drawMs(0.5, 1);
  }
  return faults;
}
