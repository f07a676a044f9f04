import { createRng, type Rng } from '../lib/rng.ts';
import type { NodeId } from '../replication/node-id.ts';
import type { FaultMisfits } from './on-engines.ts';

export interface ChaosStep {
  readonly atMs: number;
  /** A command line without the word replab. */
  readonly line: string;
  /** The steps of a track run one after the other, and tracks run at the same time. */
  readonly track: number;
  /** A command of an operator can wait for a fault to end. If that makes the next one late, it is left out. */
  readonly isOptional: boolean;
}

interface EpisodeFacts {
  /** All nodes in a random order. */
  readonly nodes: readonly NodeId[];
  /** The option that ends a fault with its episode. */
  readonly until: string;
  readonly rng: Rng;
  readonly misfits: FaultMisfits;
}

/** The command at the start of an episode, and the one at its end if the fault does not end by itself. */
type Episode = (facts: EpisodeFacts) => readonly [begin: string, end?: string];

function pickSome({ nodes, rng }: EpisodeFacts, max: number): string {
  return nodes.slice(0, 1 + rng.below(max)).join();
}

const ofOneProcess: readonly Episode[] = [
  ({ nodes: [one] }) => [`kill ${one}`, `start ${one}`],
  ({ nodes: [one] }) => [`stop ${one}`, `start ${one}`],
  ({ nodes: [one] }) => [`pause ${one}`, `resume ${one}`],
];

const killSome: Episode = (facts) => {
  const some = pickSome(facts, facts.nodes.length);
  return [`kill ${some}`, `start ${some}`];
};

const ofOneNodesLinks: readonly Episode[] = [
  ({ nodes: [one], until }) => [`isolate ${one} ${until}`],
  ({ nodes: [a, b], until, rng }) => [`link ${a}:${b} --both --delay ${rng.pick([20, 100, 300])}ms ${until}`],
];

const ofNetwork: readonly Episode[] = [
  (facts) => [
    `partition ${pickSome(facts, facts.nodes.length - 1)}${facts.rng.pick(['', ' --reset'])} ${facts.until}`,
  ],
  ({ nodes: [a, b], until }) => [`cut ${a}:${b} ${until}`],
  ({ nodes: [a, ...others], until, misfits }) => [
    `link ${a}:${others.join()} --both --loss 20%${'link --reorder' in misfits ? '' : ' --duplicate 10% --reorder 20%'} ${until}`,
  ],
];

const ofMachine: readonly Episode[] = [
  ({ nodes: [one], until, rng }) => [
    `skew ${one} --offset=${rng.pick(['-10s', '-1s', '1s', '10s'])} ${until}`,
  ],
  ({ nodes: [one], until }) => [`disk ${one} slow 20ms ${until}`],
];

/** The episodes of each track. `operations` are the commands of an operator that the mode adds. */
const profiles = {
  gentle: () => [[...ofOneProcess, ...ofOneNodesLinks]],
  rough: (operations) => [
    [...ofOneProcess, killSome],
    [...ofOneNodesLinks, ...ofNetwork],
    ofMachine,
    ...(operations.length === 0 ? [] : [operations]),
  ],
} as const satisfies Record<string, (operations: readonly Episode[]) => readonly (readonly Episode[])[]>;

export type ChaosProfile = keyof typeof profiles;

export const chaosProfiles = Object.keys(profiles) as readonly ChaosProfile[];

export interface ChaosRequest {
  readonly seed: number;
  readonly profile: ChaosProfile;
  /** At least a second. */
  readonly forMs: number;
  /** At least two. */
  readonly nodes: readonly NodeId[];
  readonly operations: readonly string[];
  /** The faults that the engine lacks. The plan leaves them out, with the others of their episode or track. */
  readonly misfits?: FaultMisfits;
}

/** The same request gives the same plan. No step loses a disk, because that would end most promises. */
export function planChaos(request: ChaosRequest): readonly ChaosStep[] {
  const { seed, profile, forMs, nodes, operations, misfits = {} } = request;
  const tracks = profiles[profile](
    operations.map((line): Episode => () => [line]),
  );
  const steps = tracks.flatMap((episodes, track) => {
    if ('skew' in misfits && episodes === ofMachine) return [];
    const rng = createRng(seed).fork(`track ${track}`);
    const drawMs = (low: number, high: number): number => Math.round(rng.between(low, high) / 100) * 100;
    const own: ChaosStep[] = [];
    for (let atMs = drawMs(200, 700); atMs + 300 <= forMs; atMs += drawMs(500, 2000)) {
      // Some episodes are shorter than the usual timeouts, and some are longer.
      const lastsMs = Math.min(drawMs(500, 3500), forMs - atMs);
      const order = nodes.map((node) => ({ node, rank: rng.next() })).toSorted((a, b) => a.rank - b.rank);
      const lines = rng.pick(episodes)({
        nodes: order.map(({ node }) => node),
        until: `--for ${lastsMs}ms`,
        rng,
        misfits,
      });
      own.push({ atMs, line: lines[0], track, isOptional: operations.includes(lines[0]) });
      atMs += lastsMs;
      if (lines[1] !== undefined) own.push({ atMs, line: lines[1], track, isOptional: false });
    }
    return own;
  });
  return steps.toSorted((a, b) => a.atMs - b.atMs);
}
