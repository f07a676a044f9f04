import { exactDuration, parseDuration } from '../lib/duration.ts';
import { compareNodes, type NodeId } from '../replication/node-id.ts';
import type { ActiveFault, FlowFaultKind, ParamsOf } from './fault.ts';
import { receiverOf, senderOf } from './flow.ts';
import { nodeFault } from './endpoints.ts';
import { parseFaultWords } from './words.ts';

type Params = ParamsOf<'lag'>;

export type ActiveLag = ActiveFault & { readonly params: Params };

export const longestLagMs = 3_600_000;

/**
 * Makes nodes get the writes of others late. Its effect depends on the engine and on who leads, so it acts on a link only
 * after the supervisor has filled in `links`.
 */
export const lag: FlowFaultKind<'lag'> = {
  kind: 'lag',
  on: 'flow',
  breaksLinks: false,
  summary: 'Make followers apply each write late, or not at all.',
  usage: 'lag n2 50ms',
  counts: () => [],
  replaces: ({ target }, { target: other }) =>
    typeof target === 'string'
      ? typeof other === 'string'
      : typeof other !== 'string' && other.every((node) => target.includes(node)),

  parse(args, nodes) {
    const words = parseFaultWords(args, ['--pause']);
    if (typeof words === 'string') return words;
    const [named, time, ...more] = words.plain;
    if (named === undefined || more.length > 0) return 'it needs nodes and a time, such as @followers 2s';
    const isRole = named === '@followers' || named === '@all';
    const listed = isRole ? [] : [...new Set(named.split(','))];
    const [mistake] = listed.flatMap((node) => nodeFault(node, nodes) ?? []);
    if (mistake !== undefined) return mistake;
    if (words.flags.has('--pause') === (time !== undefined))
      return 'it needs either a time, such as 2s, or --pause';
    const delayMs = time === undefined ? null : Math.round(parseDuration(time) ?? 0);
    if (delayMs !== null && (delayMs < 1 || delayMs > longestLagMs))
      return `the lag must be a duration from 1ms to ${exactDuration(longestLagMs)}, such as 2s`;
    return { kind: 'lag', target: isRole ? named : listed.toSorted(compareNodes), delayMs };
  },

  format: (params) => `lag ${String(params.target)} ${formatDelay(params)}`,

  verdict({ links = [] }, flow) {
    const link = links.find(({ from, to }) => to === receiverOf(flow) && from.includes(senderOf(flow)));
    if (link === undefined) return 'pass';
    const { delayMs, only } = link;
    return { delayMs, jitterMs: 0, bytesPerSecond: null, loss: 0, duplicate: 0, reorder: 0, only };
  },
};

/** The text of a lag without its nodes, for a place beside one of them: `lag 2s`, `lag --pause`. */
export function labelLag(params: Params): string {
  return `lag ${formatDelay(params)}`;
}

function formatDelay({ delayMs }: Params): string {
  return delayMs === null ? '--pause' : exactDuration(delayMs);
}

export function isLag(fault: ActiveFault): fault is ActiveLag {
  return fault.params.kind === 'lag';
}

/** A node has one lag: the newest that names it, or else that of its role. */
export function findLag(faults: readonly ActiveFault[], node: NodeId, follows: boolean): ActiveLag | null {
  const lags = faults.filter(isLag);
  return (
    lags.findLast(({ params: { target } }) => typeof target !== 'string' && target.includes(node)) ??
    lags.findLast(({ params: { target } }) => target === '@all' || (target === '@followers' && follows)) ??
    null
  );
}
