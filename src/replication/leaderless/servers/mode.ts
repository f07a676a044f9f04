/**
 * The leaderless mode on real database servers, such as CouchDB: its options, its operations and its columns in the status.
 * It offers less than the built-in nodes do, because the servers replicate by themselves, and each stores every key.
 */
import { scalar } from '../../../lib/shape.ts';
import { levelOf, isRegional } from '../../requests/levels.ts';
import type { ModeDescriptor, OptionSpec } from '../../mode.ts';
import { createGauge } from '../../status/mode-page.ts';
import type { NodeId } from '../../node-id.ts';
import type { ModeFields } from '../../status/observer.ts';
import type { ModeOptions } from '../../protocol.ts';
import { wordOption } from '../../options/shared-options.ts';
import { leaderlessFields, missingWritesGauge, sketchStaleness } from '../fields.ts';
import { describeMissedQuorum } from '../findings.ts';
import { leaderless } from '../mode.ts';
import { findOptionsMistake, leaderlessSettings } from '../settings.ts';
import { QuorumObserver } from './observer.ts';
import type { QuorumStatus } from './status.ts';

/** What an engine adds to the mode. */
export interface QuorumEngineFacts {
  readonly summary: string;
  /** The options besides `n`, `w`, `r` and `anti-entropy`. */
  readonly options: readonly OptionSpec[];
}

function levelOption(name: string, summary: string): OptionSpec {
  return {
    name,
    placeholder: 'one|quorum|all|K',
    summary: `${summary}; other clients name it in each request`,
    fallback: 'quorum',
    live: true,
    check: (text) =>
      levelOf(text, 1) === null || isRegional(text) ? 'one, quorum, all or a number of replicas' : null,
  };
}

const quorumOptions: readonly OptionSpec[] = [
  {
    name: 'n',
    placeholder: 'K',
    summary: 'the number of replicas of each key, which is the number of nodes',
    fallback: '3',
    fallbackFor: (members) => String(members.length),
    live: false,
    check: (text) => (/^[1-9]\d{0,3}$/.test(text) ? null : 'a number of nodes'),
  },
  levelOption('w', 'how many replicas must have a write of replab before it is acknowledged'),
  levelOption('r', 'how many replicas a read of replab waits for, if it can reach them'),
  {
    ...wordOption(
      'anti-entropy',
      ['on', 'off'],
      'whether the nodes send each other the writes that they lack',
    ),
    actsWithoutRequest: true,
  },
];

const quorumFields: ModeFields = {
  page: {
    gauges: [missingWritesGauge, createGauge('Keys with siblings at each node', 'keys', ['siblings'])],
    findWriteObstacle: ({ options, members, reached }) => {
      const { w } = leaderlessSettings(options, members);
      return reached.length + 1 < w ? describeMissedQuorum(w, reached.length + 1) : null;
    },
  },
  picture: { sketch: (replica) => ({ ...sketchStaleness(replica), notes: [] }) },
  cluster: {},
  replica: [
    ...leaderlessFields.replica.filter(({ name }) =>
      ['suspects', 'differsFrom', 'isStale', 'missingAtLeast'].includes(name),
    ),
    {
      name: 'siblings',
      shape: scalar('number'),
      title: 'SIBLINGS',
      means: 'keys that have several values on this node',
      cell: ({ siblings }) =>
        siblings === 0
          ? '-'
          : { text: typeof siblings === 'number' ? String(siblings) : '?', paint: 'caution' },
    },
  ],
};

function findQuorumMistake(options: ModeOptions, members: readonly NodeId[]): string | null {
  const n = Number(options['n'] ?? members.length);
  if (n !== members.length)
    return `On this engine every node keeps every key, so n (${n}) must be the number of nodes (${members.length}).`;
  return findOptionsMistake({ ...options, n: String(n) }, members);
}

export function defineQuorumEngineMode(facts: QuorumEngineFacts): ModeDescriptor<QuorumStatus> {
  const { name, accepted, roles, readRoles, replicasOfKey } = leaderless;
  return {
    name,
    summary: facts.summary,
    options: [...quorumOptions, ...facts.options],
    presets: [],
    accepted: {
      ...accepted,
      operations: ['get', 'scan', 'versions', 'put', 'del'],
      parts: ['client', 'level', 'replicas', 'context', 'local'],
    },
    keepsOrder: true,
    hasShards: false,
    leaderPer: null,
    roles,
    readRoles,
    fields: quorumFields,
    findOptionsMistake: findQuorumMistake,
    replicasOfKey,
    hasSiblings: () => true,
    observe: (cluster) => new QuorumObserver(cluster),
    chooseReference: () => null,
  };
}
