import { parseDuration } from '../../lib/duration.ts';
import type { OptionSpec } from '../mode.ts';
import type { NodeId } from '../node-id.ts';
import { durationFrom, electionTimeout, oneWordOf } from '../shared-options.ts';
import type { ModeOptions } from '../protocol.ts';
import { majorityOf } from '../quorum.ts';
import type { VersionRule } from './siblings.ts';

export type ReadRepair = 'off' | 'async' | 'sync';

export interface LeaderlessSettings {
  /** The number of replicas of each key. */
  readonly n: number;
  /** The number of replicas that must have a write before it is acknowledged. */
  readonly w: number;
  /** The number of replicas that must answer a read. */
  readonly r: number;
  readonly versions: VersionRule;
  readonly readRepair: ReadRepair;
  readonly writeTimeoutMs: number;
  readonly electionTimeoutMs: number;
}

const countPattern = /^[1-9]\d{0,3}$/;

/** `one`, `quorum`, `all` or a number, as a number of `n` replicas; null if the text is none of these. */
export function levelOf(text: string, n: number): number | null {
  if (text === 'one') return 1;
  if (text === 'quorum') return majorityOf(n);
  if (text === 'all') return n;
  return countPattern.test(text) ? Number(text) : null;
}

function levelOption(name: string, summary: string): OptionSpec {
  return {
    name,
    placeholder: 'one|quorum|all|K',
    summary,
    fallback: 'quorum',
    live: false,
    check: (text) => (levelOf(text, 1) === null ? 'one, quorum, all or a number of replicas' : null),
  };
}

export const leaderlessOptions: readonly OptionSpec[] = [
  {
    name: 'n',
    placeholder: 'K',
    summary: 'the number of replicas of each key, at most the number of nodes',
    fallback: '3',
    fallbackFor: (members) => String(Math.min(3, members.length)),
    live: false,
    check: (text) => (countPattern.test(text) ? null : 'a number of nodes'),
  },
  levelOption('w', 'how many replicas must have a write before it is acknowledged'),
  levelOption('r', 'how many replicas must answer a read'),
  {
    name: 'versions',
    placeholder: 'dotted|lww',
    summary: 'after concurrent writes of a key: keep all their values, or only the newest one',
    fallback: 'dotted',
    live: false,
    check: oneWordOf('dotted', 'lww'),
  },
  {
    name: 'read-repair',
    placeholder: 'off|async|sync',
    summary: 'whether reads update old replicas: no, after the answer, or before it',
    fallback: 'async',
    live: false,
    check: oneWordOf('off', 'async', 'sync'),
  },
  {
    name: 'write-timeout',
    placeholder: 'DURATION',
    summary: 'how long a write waits for replicas; after that, its outcome is unknown',
    fallback: '5s',
    live: false,
    check: durationFrom(1),
  },
  electionTimeout,
];

/** Why these options are not valid together, as a sentence; null if they are. Each of them is valid by itself. */
export function findOptionsMistake(options: ModeOptions, members: readonly NodeId[]): string | null {
  const { n, w, r } = leaderlessSettings(options, members);
  if (n > members.length) return `A key cannot have ${n} replicas on ${nodesText(members.length)}.`;
  if (w > n) return `A write cannot wait for ${w} replicas (--w), because each key has ${n} (--n).`;
  if (r > n) return `A read cannot ask ${r} replicas (--r), because each key has ${n} (--n).`;
  return null;
}

/** Missing options have their defaults. Three replicas are the default only where there are three nodes. */
export function leaderlessSettings(options: ModeOptions, members: readonly NodeId[]): LeaderlessSettings {
  const text = (name: string): string =>
    options[name] ?? leaderlessOptions.find((option) => option.name === name)!.fallback;
  const n = options['n'] === undefined ? Math.min(3, members.length) : Number(options['n']);
  return {
    n,
    w: levelOf(text('w'), n)!,
    r: levelOf(text('r'), n)!,
    versions: text('versions') as VersionRule,
    readRepair: text('read-repair') as ReadRepair,
    writeTimeoutMs: parseDuration(text('write-timeout'))!,
    electionTimeoutMs: parseDuration(text('election-timeout'))!,
  };
}

function nodesText(count: number): string {
  return count === 1 ? 'one node' : `${count} nodes`;
}
