import { exactDuration, parseDuration } from '../../lib/duration.ts';
import { exactSize, parseSize } from '../../lib/size.ts';
import { unreachable } from '../../lib/assert.ts';
import type { NodeId } from '../node-id.ts';
import type { OptionSpec } from '../mode.ts';
import { liveDuration, oneWordOf, wordOption } from '../options/shared-options.ts';
import type { ModeOptions } from '../protocol.ts';
import { failoverOptions, type FailoverSettings } from './failover-options.ts';
import { findLogContradiction, logOptions } from './log-options.ts';
import { snapshotOptions, type SnapshotSettings } from './snapshot-options.ts';

/** Which followers must hold a write before it is acknowledged. */
export type SyncRule =
  | { readonly kind: 'none' }
  | { readonly kind: 'count'; readonly count: number }
  | { readonly kind: 'node'; readonly node: NodeId }
  | { readonly kind: 'all' }
  | { readonly kind: 'majority' };

/**
 * A follower counts for a write once it has done this with the write. It receives entries and makes them durable in one
 * commit, so the first two levels are the same.
 */
export type AckLevel = 'received' | 'durable' | 'applied';

/** The leader does this when the followers that its rule needs do not answer. */
export type OnSyncLost = 'block' | 'degrade' | 'handover';

/** The settings in force on all replicas, from the newest `config` entry of the log. */
export interface SingleLeaderSettings extends FailoverSettings, SnapshotSettings {
  readonly sync: SyncRule;
  readonly ack: AckLevel;
  readonly onSyncLost: OnSyncLost;
  readonly writeTimeoutMs: number;
  readonly syncTimeoutMs: number;
}

function checkSync(text: string, members: readonly NodeId[]): string | null {
  const rule = readSync(text);
  if (rule.kind === 'count' && rule.count >= members.length)
    return `at most ${members.length - 1}, the number of followers`;
  if (rule.kind === 'node' && !members.includes(text))
    return 'none, a number of followers, all, majority, or the name of a node';
  return null;
}

function readSync(text: string): SyncRule {
  if (text === 'none' || text === 'all' || text === 'majority') return { kind: text };
  if (!/^\d{1,4}$/.test(text)) return { kind: 'node', node: text };
  return Number(text) === 0 ? { kind: 'none' } : { kind: 'count', count: Number(text) };
}

export function formatSync(rule: SyncRule): string {
  switch (rule.kind) {
    case 'none':
    case 'all':
    case 'majority':
      return rule.kind;
    case 'count':
      return String(rule.count);
    case 'node':
      return rule.node;
    default:
      return unreachable(rule);
  }
}

export const singleLeaderOptions: readonly OptionSpec[] = [
  {
    name: 'sync',
    placeholder: 'none|K|all|NODE|majority',
    summary: 'how many followers, or which one, must acknowledge each write',
    fallback: 'none',
    live: true,
    check: checkSync,
  },
  {
    name: 'ack',
    placeholder: 'received|durable|applied',
    summary: 'how far a follower must process a write before acknowledging it',
    fallback: 'durable',
    live: true,
    check: oneWordOf('received', 'durable', 'applied'),
  },
  wordOption(
    'on-sync-lost',
    ['block', 'degrade', 'handover'],
    'if synchronous followers do not respond: wait, continue without them, or use another (with --sync NODE)',
  ),
  liveDuration(
    'write-timeout',
    '5s',
    'how long a write waits for synchronous followers; after that, its outcome is unknown',
  ),
  liveDuration('sync-timeout', '2s', 'how long until an unresponsive synchronous follower counts as lost'),
  ...failoverOptions,
  ...snapshotOptions,
  ...logOptions,
];

/**
 * Settings from option texts, with the default for each missing one. If a text is wrong, the result is the reason:
 * `name: expected …`.
 */
export function parseSettings(texts: ModeOptions, members: readonly NodeId[]): SingleLeaderSettings | string {
  for (const { name, fallback, check } of singleLeaderOptions) {
    const expected = check(texts[name] ?? fallback, members);
    if (expected !== null) return `${name}: expected ${expected}`;
  }
  const settings = readSettings(texts);
  return findContradiction(settings) ?? findLogContradiction(texts) ?? settings;
}

/** Settings from texts that were checked when they were given. The members may have changed since. */
export function readSettings(texts: ModeOptions): SingleLeaderSettings {
  const text = (name: string): string => texts[name] ?? fallbackOf(name);
  return {
    sync: readSync(text('sync')),
    ack: text('ack') as AckLevel,
    onSyncLost: text('on-sync-lost') as OnSyncLost,
    writeTimeoutMs: parseDuration(text('write-timeout'))!,
    syncTimeoutMs: parseDuration(text('sync-timeout'))!,
    failover: text('failover') as FailoverSettings['failover'],
    electionTimeoutMs: parseDuration(text('election-timeout'))!,
    fencing: text('fencing') as FailoverSettings['fencing'],
    lease: text('lease') as FailoverSettings['lease'],
    catch: text('catch') as FailoverSettings['catch'],
    readLevel: text('read-level') as FailoverSettings['readLevel'],
    apply: text('apply') as FailoverSettings['apply'],
    rejoin: text('rejoin') as FailoverSettings['rejoin'],
    snapshot: text('snapshot') as SnapshotSettings['snapshot'],
    logKeepBytes: parseSize(text('log-keep'))!,
  };
}

function findContradiction(settings: SingleLeaderSettings): string | null {
  const { onSyncLost, sync, failover, fencing, ack, apply } = settings;
  if (onSyncLost === 'handover' && sync.kind !== 'node')
    return 'on-sync-lost: handover replaces the follower that `sync` names, so it needs sync=NODE';
  if (failover === 'quorum' && fencing === 'off')
    return 'failover: quorum needs fencing=on, because the old leader must accept the result of an election';
  if (settings.catch !== 'off' && fencing === 'on')
    return `catch: ${settings.catch} needs fencing=off, because with fencing the older leader steps down first`;
  if (ack === 'applied' && apply === 'committed')
    return 'apply: committed needs ack=durable, because with ack=applied the leader and its followers wait for each other';
  return null;
}

/** The inverse of `parseSettings`: every live option, by name. */
export function formatSettings(settings: SingleLeaderSettings): Readonly<Record<string, string>> {
  return {
    sync: formatSync(settings.sync),
    ack: settings.ack,
    'on-sync-lost': settings.onSyncLost,
    'write-timeout': exactDuration(settings.writeTimeoutMs),
    'sync-timeout': exactDuration(settings.syncTimeoutMs),
    failover: settings.failover,
    'election-timeout': exactDuration(settings.electionTimeoutMs),
    fencing: settings.fencing,
    lease: settings.lease,
    catch: settings.catch,
    'read-level': settings.readLevel,
    apply: settings.apply,
    rejoin: settings.rejoin,
    snapshot: settings.snapshot,
    'log-keep': exactSize(settings.logKeepBytes),
  };
}

function fallbackOf(name: string): string {
  return singleLeaderOptions.find((option) => option.name === name)?.fallback ?? '';
}
