import { parseDuration } from '../../lib/duration.ts';
import type { OptionSpec } from '../mode.ts';
import { durationFrom, electionTimeout, liveDuration, wordOption } from '../options/shared-options.ts';
import { levelForm, levelOf, levelsText } from '../requests/levels.ts';
import { versionRules } from './version-rules.ts';

/** Parses `eu:3,us:2`; null for any other text. */
export function parseRegionCounts(text: string): Readonly<Record<string, number>> | null {
  const parts = text.split(',').map((part) => /^([^:\s]+):([1-9]\d{0,3})$/.exec(part));
  const counts = new Map(parts.flatMap((part) => (part === null ? [] : [[part[1]!, Number(part[2])]])));
  return counts.size === parts.length ? Object.fromEntries(counts) : null;
}

function levelOption(name: string, summary: string): OptionSpec {
  return {
    name,
    placeholder: levelForm,
    summary,
    fallback: 'quorum',
    live: true,
    check: (text) => (levelOf(text, 1) === null ? levelsText : null),
  };
}

function wordOrDuration(words: readonly string[], lowMs: number): OptionSpec['check'] {
  return (text, members) => {
    const expected = words.includes(text) ? null : durationFrom(lowMs)(text, members);
    return expected === null ? null : `${words.join(', ')} or ${expected}`;
  };
}

export const leaderlessOptions: readonly OptionSpec[] = [
  {
    name: 'n',
    placeholder: 'K',
    summary: 'the replication factor, in total or per region: 3, or eu:3,us:2',
    fallback: '3',
    fallbackFor: (members) => String(Math.min(3, members.length)),
    live: false,
    check: (text) =>
      /^[1-9]\d{0,3}$/.test(text) || parseRegionCounts(text) !== null
        ? null
        : 'a number of nodes, or one for each region, such as eu:3,us:2',
  },
  levelOption('w', 'how many replicas must acknowledge a write'),
  levelOption('r', 'how many replicas must respond to a read'),
  {
    ...wordOption(
      'versions',
      Object.keys(versionRules),
      'how replicas detect concurrent writes; only dotted keeps all their values',
    ),
    live: false,
  },
  {
    ...wordOption(
      'read-repair',
      ['off', 'async', 'sync'],
      'whether reads repair stale replicas: never, after the response, or before it',
    ),
    fallback: 'async',
  },
  {
    name: 'anti-entropy',
    placeholder: 'off|DURATION',
    summary: 'how often each node compares its keys with the others, and copies what it lacks',
    fallback: 'off',
    live: true,
    actsWithoutRequest: true,
    check: wordOrDuration(['off'], 100),
  },
  wordOption(
    'sloppy',
    ['off', 'on'],
    'sloppy quorum: whether other nodes store writes as hints for unreachable replicas',
  ),
  wordOption('sloppy-reads', ['off', 'on'], 'whether nodes also serve reads from their hints'),
  {
    name: 'hint-ttl',
    placeholder: 'DURATION',
    summary: 'how long a node keeps a hint that it cannot deliver',
    fallback: '3h',
    live: true,
    actsWithoutRequest: true,
    check: (text) => (parseDuration(text) === null ? 'a duration, such as 30s or 3h' : null),
  },
  {
    name: 'tombstones',
    placeholder: 'safe|keep|DURATION',
    summary: 'when to purge tombstones: once repair shows it is safe, never, or unconditionally at this age',
    fallback: 'safe',
    live: true,
    actsWithoutRequest: true,
    check: wordOrDuration(['safe', 'keep'], 0),
  },
  wordOption(
    'coordinator',
    ['home', 'any'],
    "which node coordinates a write: one of the key's replicas, or (with lww) whichever node received it",
  ),
  wordOption(
    'bundles',
    ['on', 'off'],
    'whether a busy node batches messages, so that a fault hits all or none',
  ),
  liveDuration(
    'write-timeout',
    '5s',
    'how long a write waits for replicas; after that, its outcome is unknown',
  ),
  { ...electionTimeout, live: true },
];
