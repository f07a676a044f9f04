/**
 * Short texts about a single-leader cluster that `status`, `watch` and the event log share: notes on its health, its
 * settings in brief (`sync 1`, `failover quorum`), and its past failovers.
 */
import { formatDuration, parseDuration } from '../../../lib/duration.ts';
import { count, joinWithAnd, someOf } from '../../../lib/text.ts';
import type { OptionSpec } from '../../mode.ts';
import type { ComparedData } from '../../status/comparisons.ts';
import {
  quotedKind,
  type ClusterReport,
  type HealthFinding,
  type HealthNote,
} from '../../status/observer.ts';
import { failoverOptions } from '../failover-options.ts';
import { logOptions } from '../log-options.ts';
import { singleLeaderOptions } from '../settings.ts';
import type { AnyFields } from '../../events/field-types.ts';
import type { FailoversView } from './view.ts';

// Built-in nodes and database servers share these notes. The supervisor puts the node's name before a note about one.
export const forkedLog: HealthNote = { text: 'has entries that the leader lacks', topic: 'writes-at-risk' };
export const degradedSync: HealthNote = { text: 'acknowledges without its followers' };

export function describeDivergence(compared: ComparedData['compared']): HealthNote {
  const ids = Object.keys(compared).filter((id) => compared[id]!.result === 'diverged');
  const names = ids.length > 4 ? someOf(ids) : joinWithAnd(ids);
  return {
    text: ids.length === 0 ? 'diverged' : `diverged on ${names}`,
    topic: 'diverged',
    brief: 'diverged',
  };
}

export const goneLog = 'needs a part of the log that the leader has removed';

/**
 * `rejoin=refuse` keeps a node out if its log has forked from the leader's, or ends before the leader's log begins.
 * `isForked` is null while no leader answers.
 */
export function describeKeptOut(
  node: string,
  isForked: boolean | null,
): HealthNote & Pick<HealthFinding, 'kind'> {
  let state = 'stays out';
  if (isForked === true) state = 'stays out with writes that the leader lacks';
  if (isForked === false) state = `${goneLog}, and stays out`;
  const brief = isForked === false ? `the log that ${node} needs is gone` : `${node} stays out`;
  return { text: `${state} (rejoin is refuse)`, brief, ...(isForked === false && { kind: quotedKind }) };
}

/** `sync`, and the settings of the log and of failover that differ from their defaults. */
export function briefSettings(options: ClusterReport['options']): readonly string[] {
  const changed = findChanged([...logOptions, ...failoverOptions], options).map(
    (name) => `${name} ${options[name]}`,
  );
  return [`sync ${options['sync'] ?? '?'}`, ...changed];
}

/** A config entry or its event, without the settings that have their defaults: `sync=1 failover=quorum`. */
export function describeConfig(texts: AnyFields): string {
  return listNotableSettings(texts)
    .map((name) => `${name}=${texts[name]}`)
    .join(' ');
}

/** The names that are worth showing. Voters matter only under quorum failover, and only if they are not just the members. */
export function listNotableSettings(texts: AnyFields): readonly string[] {
  const names = new Set(['sync', ...findChanged(singleLeaderOptions, texts), 'members', 'joining', 'at']);
  if (texts['failover'] === 'quorum' && texts['voters'] !== texts['members']) names.add('voters');
  return [...names].filter((name) => texts[name]);
}

/** The options that differ from their defaults. Durations are compared by value, so `2s` equals `2000ms`. */
function findChanged(options: readonly OptionSpec[], texts: AnyFields): readonly string[] {
  return options.flatMap(({ name, fallback }) => {
    const text = String(texts[name] ?? fallback);
    return (parseDuration(text) ?? text) === (parseDuration(fallback) ?? fallback) ? [] : [name];
  });
}

/** The failovers so far, and the reason if a missing leader causes none. */
export function recountFailovers({
  failovers,
  leaders,
  options,
  health,
}: {
  readonly failovers: FailoversView;
  readonly leaders: readonly unknown[];
  readonly options: ClusterReport['options'];
  readonly health: { readonly shards: readonly { readonly silentWriters?: readonly string[] }[] };
}): readonly string[] {
  const hasSilentLeader = health.shards.some(({ silentWriters = [] }) => silentWriters.length > 0);
  const isVacant = leaders.length === 0 && !hasSilentLeader;
  // Followers with only the published part of the tables can never lead, so no command would help.
  const hasFullCopies = (options['publish'] ?? 'all') === 'all';
  const waitsForUser = isVacant && options['failover'] === 'manual' && hasFullCopies;

  const inShards = health.shards.length > 1 ? ' with `--shard N` for each shard' : '';
  const manual = `failover is manual: no follower takes over until you run \`failover\` or \`promote\`${inShards}`;
  return [...describeFailovers(failovers), ...(waitsForUser ? [manual] : [])];
}

/** The number of failovers, and the phases of the last one. */
function describeFailovers({ count: all, unnecessary, list }: FailoversView): readonly string[] {
  const last = list.at(-1);
  if (last === undefined) return [];
  const needless = unnecessary === 0 ? '' : `, ${unnecessary} unnecessary (the old leader was still alive)`;
  const phases = `detection ${tookText(last.detectionMs)}, choice ${tookText(last.choiceMs)}, reconfiguration ${tookText(last.reconfigurationMs)}`;
  return [
    `${count(all, 'automatic failover')}${needless}`,
    `the last one, from ${last.from} to ${last.to}: ${phases}`,
  ];
}

function tookText(ms: number | null): string {
  return typeof ms === 'number' ? formatDuration(ms) : '?';
}
