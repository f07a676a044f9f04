import type { OptionSpec } from '../mode.ts';
import {
  durationFrom,
  electionTimeout,
  fixedWordOption,
  liveDuration,
  wordOption,
} from '../options/shared-options.ts';
import { snapshotOptions } from '../single-leader/snapshot-options.ts';
import { conflictPolicies } from './data/policies.ts';
import { parseHomes } from './homes.ts';
import { listNamedRegions, topologyKinds } from './topology.ts';

export const handlerPrefix = 'custom=';

const policyForms = Object.keys(conflictPolicies).map((name) =>
  name === 'custom' ? `${handlerPrefix}FILE` : name,
);

export const multiLeaderOptions: readonly OptionSpec[] = [
  {
    name: 'topology',
    placeholder: `${Object.keys(topologyKinds).join('|')}|EDGES`,
    summary:
      'the replication topology between leaders; star:HUB sets the hub, and edges are written as eu:us,us:eu',
    fallback: 'all-to-all',
    live: true,
    check: (text) =>
      listNamedRegions(text) === null
        ? `${Object.keys(topologyKinds).join(', ')}, star:HUB, or edges such as n1:n2,n2:n1`
        : null,
  },
  {
    name: 'conflict',
    placeholder: policyForms.join('|'),
    summary: 'how concurrent writes to a key are resolved',
    fallback: 'lww-hlc',
    live: false,
    pathAfter: handlerPrefix,
    check: (text) =>
      policyForms.includes(text) || (text.startsWith(handlerPrefix) && text !== handlerPrefix)
        ? null
        : policyForms.join(', '),
  },
  wordOption(
    'detection',
    ['async', 'sync'],
    'detect conflicts after a write (async), or check with the other leaders first (sync)',
  ),
  wordOption('avoid', ['off', 'home'], "with home, only a key's home region accepts its writes"),
  {
    name: 'homes',
    placeholder: 'PREFIX:REGION,…',
    summary: 'the home regions for --avoid home; `replab home` changes one',
    fallback: 'none',
    live: true,
    check: (text) => (parseHomes(text) === null ? 'none, or a list such as alice:eu,bob:us' : null),
  },
  {
    name: 'offline',
    placeholder: 'REGION,…',
    summary: 'the regions disconnected from the others; `replab offline` adds one',
    fallback: 'none',
    live: true,
    check: (text) => (/^[\w-]+(,[\w-]+)*$/.test(text) ? null : 'none, or a list of regions or nodes'),
  },
  fixedWordOption('causal', ['on', 'off'], 'whether a change is applied only after its causal dependencies'),
  fixedWordOption(
    'eager',
    ['off', 'on'],
    'whether a leader picks the winner as each change arrives; replicas can then diverge',
  ),
  fixedWordOption(
    'loop-guard',
    ['on', 'off'],
    'whether forwarding stops once a change has visited every leader in a ring',
  ),
  {
    name: 'forward-after',
    placeholder: 'DURATION|off',
    summary: 'how long a leader waits for changes from their origin before it asks a third leader for them',
    fallback: '300ms',
    live: true,
    check: (text) =>
      text === 'off' || durationFrom(1)(text, []) === null ? null : `off, or ${durationFrom(1)(text, [])}`,
  },
  liveDuration(
    'max-skew',
    '1m',
    "a leader's hybrid clock does not follow timestamps that are further ahead than this",
  ),
  liveDuration(
    'write-timeout',
    '5s',
    'how long a write waits for the other leaders, or for its home to move',
  ),
  electionTimeout,
  {
    ...snapshotOptions.find(({ name }) => name === 'log-keep')!,
    summary: 'log retention per node; a leader that falls further behind must merge the full state',
    live: false,
  },
];
