import { exactDuration, parseDuration } from '../lib/duration.ts';
import type { NodeFaultKind, ParamsOf } from './fault.ts';
import { nodeFault } from './endpoints.ts';
import { parseFaultWords } from './words.ts';

const maxOffsetMs = 1000 * 3_600_000;
const maxPercent = 90;
/** A clock this slow nearly stands still, as in a suspended machine. Below -100% it would run backward. */
const minPercent = -99.99;

const flags = [
  { flag: '--offset', field: 'offsetMs', read: readOffset },
  { flag: '--drift', field: 'driftPercent', read: readPercent },
  { flag: '--monotonic-drift', field: 'monotonicDriftPercent', read: readPercent },
] as const;

/**
 * Sets a node's wall clock wrong by an offset, and lets the error grow by a drift. Timers and leases use the monotonic
 * clock. That one changes only with `--monotonic-drift`, because a lease relies on its rate.
 */
export const skew: NodeFaultKind<'skew'> = {
  kind: 'skew',
  on: 'node',
  summary: "Set a node's clock wrong: by an offset, a drift, or both.",
  usage: 'skew n1 --offset 5s --drift 1%',
  counts: (params) => [
    ...(changesCalendar(params) ? ['stamps'] : []),
    ...(changesTimers(params) ? ['timers'] : []),
  ],
  replaces: (added, other) => added.node === other.node,

  parse(args, nodes) {
    const names = flags.map(({ flag }) => flag);
    const words = parseFaultWords(args, [], names);
    if (typeof words === 'string') return words;
    const [node] = words.plain;
    if (node === undefined || words.plain.length > 1) return 'it needs one node, such as n1';
    const fault = nodeFault(node, nodes);
    if (fault !== null) return fault;
    const params = { offsetMs: 0, driftPercent: 0, monotonicDriftPercent: 0 };
    for (const { flag, field, read } of flags) {
      const text = words.values.get(flag);
      if (text === undefined) continue;
      const value = read(text);
      if (typeof value === 'string') return `${flag} must be ${value}`;
      params[field] = value;
    }
    if (Object.values(params).every((value) => value === 0)) {
      return 'it needs an error of the clock: --offset 5s, --drift 1%, or --monotonic-drift 1%';
    }
    return { kind: 'skew', node, ...params };
  },

  format({ node, offsetMs, driftPercent, monotonicDriftPercent }) {
    return [
      `skew ${node}`,
      ...(offsetMs === 0 ? [] : [`--offset ${offsetMs < 0 ? '-' : ''}${exactDuration(Math.abs(offsetMs))}`]),
      ...(driftPercent === 0 ? [] : [`--drift ${driftPercent}%`]),
      ...(monotonicDriftPercent === 0 ? [] : [`--monotonic-drift ${monotonicDriftPercent}%`]),
    ].join(' ');
  },

  conditions: (params, since) => ({
    ...(changesCalendar(params)
      ? { calendar: { offsetMs: params.offsetMs, drift: params.driftPercent / 100, since } }
      : {}),
    ...(changesTimers(params) ? { monotonicRate: 1 + params.monotonicDriftPercent / 100 } : {}),
  }),
};

function changesCalendar({ offsetMs, driftPercent }: ParamsOf<'skew'>): boolean {
  return offsetMs !== 0 || driftPercent !== 0;
}

function changesTimers({ monotonicDriftPercent }: ParamsOf<'skew'>): boolean {
  return monotonicDriftPercent !== 0;
}

function readOffset(text: string): number | string {
  const ms = parseDuration(text.replace(/^[-+]/, ''));
  if (ms === null || ms > maxOffsetMs) return 'a duration of at most 1000h, such as 5s or -250ms';
  return text.startsWith('-') ? 0 - ms : ms;
}

function readPercent(text: string): number | string {
  const match = /^([-+]?\d{1,2}(?:\.\d{1,4})?)%$/.exec(text);
  const percent = match === null ? Number.NaN : Number(match[1]) + 0;
  const isInRange = percent >= minPercent && percent <= maxPercent;
  return isInRange ? percent : `a percentage from ${minPercent}% to ${maxPercent}%`;
}
