import { isClientEndpoint } from '../model/link-endpoint.ts';
import { exactDuration, parseDuration } from '../lib/duration.ts';
import {
  lanes as allLanes,
  builtInClasses,
  messageClasses,
  type Lane,
  type MessageClass,
} from '../replication/messages/message-class.ts';
import type { FlowFaultKind, ParamsOf } from './fault.ts';
import { receiverOf, senderOf } from './flow.ts';
import { formatRate, parsePercent, parseRate } from './measures.ts';
import { formatEnds, readEnds } from './endpoints.ts';
import { parseFaultWords, type Words } from './words.ts';
import { measuredNames } from '../model/measured-latency.ts';

type Params = ParamsOf<'link'>;
type Measures = Pick<Params, 'delayMs' | 'jitterMs' | 'bytesPerSecond' | 'loss' | 'duplicate' | 'reorder'>;

export const maxDelayMs = 60_000;
const flags = [
  '--delay',
  '--jitter',
  '--latency',
  '--scale',
  '--bandwidth',
  '--loss',
  '--duplicate',
  '--reorder',
  '--lane',
  '--class',
];

/** Makes messages from `from` to `to` late or slow, or loses, duplicates or reorders some of them. */
export const link: FlowFaultKind<'link'> = {
  kind: 'link',
  on: 'flow',
  breaksLinks: false,
  summary: 'Delay, throttle, drop, duplicate or reorder messages on a link.',
  usage: 'link n1:n2 --delay 50ms',
  counts: () => ['lost', 'duplicated', 'reordered', 'stalled'],
  replaces: (added, other) => formatEnds(added) === formatEnds(other) && hasSameFilter(added, other),

  parse(args, nodes, regions) {
    const words = parseFaultWords(args, ['--both'], flags);
    if (typeof words === 'string') return words;
    const [text] = words.plain;
    const expected = 'it needs a sender and a receiver, such as n1:n2';
    if (words.plain.length !== 1 || text === undefined) return expected;
    const ends = readEnds(text, { nodes, regions }, expected);
    if (typeof ends === 'string') return ends;
    const measures = readMeasures(words);
    if (typeof measures === 'string') return measures;
    const latency = readLatency(words);
    if (typeof latency === 'string') return latency;
    const only = readFilter(words);
    if (typeof only === 'string') return only;
    const params: Params = {
      kind: 'link',
      ...ends,
      both: words.flags.has('--both'),
      ...measures,
      ...latency,
      ...only,
    };
    return faultOf(params) ?? params;
  },

  format(params) {
    const { delayMs, jitterMs, bytesPerSecond, loss, duplicate, reorder, lanes, classes } = params;
    const percent = (flag: string, probability: number): string[] =>
      probability === 0 ? [] : [`${flag} ${Number((probability * 100).toFixed(4))}%`];
    return [
      `link ${formatEnds(params)}`,
      ...(params.both ? ['--both'] : []),
      ...(delayMs === 0 ? [] : [`--delay ${exactDuration(delayMs)}`]),
      ...(jitterMs === 0 ? [] : [`--jitter ${exactDuration(jitterMs)}`]),
      ...(params.latency === undefined
        ? []
        : [`--latency ${params.latency.name} --scale ${params.latency.scale}`]),
      ...(bytesPerSecond === null ? [] : [`--bandwidth ${formatRate(bytesPerSecond)}`]),
      ...percent('--loss', loss),
      ...percent('--duplicate', duplicate),
      ...percent('--reorder', reorder),
      ...(lanes.length === 0 ? [] : [`--lane ${lanes.join(',')}`]),
      ...(classes.length === 0 ? [] : [`--class ${classes.join(',')}`]),
    ].join(' ');
  },

  verdict(params, flow) {
    const sender = senderOf(flow);
    const receiver = receiverOf(flow);
    const goes = (a: Params['from'], b: Params['to']): boolean => a.includes(sender) && b.includes(receiver);
    const { from, to, both, delayMs, jitterMs, bytesPerSecond, loss, duplicate, reorder } = params;
    if (sender === receiver || !(goes(from, to) || (both && goes(to, from)))) return 'pass';
    return {
      delayMs,
      jitterMs,
      bytesPerSecond,
      loss,
      duplicate,
      reorder,
      ...(params.latency && { latency: params.latency }),
      only: onlyOf(params),
    };
  },
};

/**
 * The classes that the fault applies to; null: all bytes. A `hello` opens a connection of any lane, so it belongs to
 * none.
 */
function onlyOf({ lanes, classes }: Params): readonly MessageClass[] | null {
  if (lanes.length === 0 && classes.length === 0) return null;
  const all = Object.entries(messageClasses) as [MessageClass, { readonly lane: Lane }][];
  const ofLanes = all
    .filter(([name, row]) => name !== 'hello' && lanes.includes(row.lane))
    .map(([name]) => name);
  return [...new Set([...ofLanes, ...classes])];
}

function hasSameFilter(a: Params, b: Params): boolean {
  const key = ({ both, lanes, classes }: Params): string => `${both} ${lanes.join(',')} ${classes.join(',')}`;
  return key(a) === key(b);
}

function readMeasures({ values }: Words): Measures | string {
  const durations = { '--delay': 0, '--jitter': 0 };
  for (const flag of ['--delay', '--jitter'] as const) {
    const text = values.get(flag);
    if (text === undefined) continue;
    const ms = parseDuration(text);
    if (ms === null || ms > maxDelayMs) return `${flag} must be a duration of at most 60s, such as 50ms`;
    durations[flag] = ms;
  }
  const probabilities = { '--loss': 0, '--duplicate': 0, '--reorder': 0 };
  for (const flag of ['--loss', '--duplicate', '--reorder'] as const) {
    const text = values.get(flag);
    if (text === undefined) continue;
    const percent = parsePercent(text);
    if (percent === null) return `${flag} must be a percentage from 0% to 100%, such as 1%`;
    probabilities[flag] = percent / 100;
  }
  const rate = values.get('--bandwidth');
  const bytesPerSecond = rate === undefined ? null : parseRate(rate);
  if (rate !== undefined && bytesPerSecond === null) {
    return '--bandwidth must be from 1KB/s to 10GB/s, such as 1MB/s';
  }
  return {
    delayMs: durations['--delay'],
    jitterMs: durations['--jitter'],
    bytesPerSecond,
    loss: probabilities['--loss'],
    duplicate: probabilities['--duplicate'],
    reorder: probabilities['--reorder'],
  };
}

function readLatency({ values }: Words): Pick<Params, 'latency'> | string {
  if (!values.has('--latency')) return values.has('--scale') ? '--scale needs --latency' : {};
  const name = measuredNames.find((one) => one === values.get('--latency'));
  if (name === undefined) {
    const given = values.get('--latency')!;
    const delay = parseDuration(given) === null ? '--delay' : `--delay ${given}`;
    return `--latency takes a measured distribution: ${measuredNames.join(', ')}; for a fixed time, use ${delay}`;
  }
  const scale = Number(values.get('--scale') ?? 1);
  return scale >= 1 && scale <= 1000
    ? { latency: { name, scale } }
    : '--scale must be a number from 1 to 1000';
}

function readFilter({ values }: Words): Pick<Params, 'lanes' | 'classes'> | string {
  const lanes = values.get('--lane')?.split(',') ?? [];
  const classes = values.get('--class')?.split(',') ?? [];
  const isLane = (name: string): name is Lane => (allLanes as readonly string[]).includes(name);
  const isClass = (name: string): name is MessageClass => builtInClasses.includes(name as MessageClass);
  if (!lanes.every(isLane)) return `--lane takes these lanes: ${allLanes.join(',')}`;
  if (!classes.every(isClass)) return `--class takes these types of messages: ${builtInClasses.join(',')}`;
  return { lanes: [...new Set(lanes)].toSorted(), classes: [...new Set(classes)].toSorted() };
}

/** The reason why these parameters are not valid together; null when they are. */
function faultOf(params: Params): string | null {
  const { delayMs, jitterMs, bytesPerSecond, loss, duplicate, reorder, lanes, classes } = params;
  if (
    delayMs + jitterMs + loss + duplicate + reorder === 0 &&
    bytesPerSecond === null &&
    params.latency === undefined
  ) {
    return 'it needs an effect, such as --delay 50ms or --bandwidth 1MB/s';
  }
  if (jitterMs > delayMs)
    return '--jitter cannot be larger than --delay, because no message arrives before it was sent';
  const isClient = [...params.from, ...params.to].some(isClientEndpoint);
  if (!isClient) return null;
  const ours = [
    ...(duplicate > 0 ? ['--duplicate'] : []),
    ...(reorder > 0 ? ['--reorder'] : []),
    ...(params.latency === undefined ? [] : ['--latency']),
    ...(lanes.length > 0 ? ['--lane'] : []),
    ...(classes.length > 0 ? ['--class'] : []),
  ];
  if (ours.length === 0) return null;
  return (
    `${ours.join(', ')} ${ours.length === 1 ? 'works' : 'work'} only for links between nodes: clients use TCP, ` +
    'which neither duplicates nor reorders data; with --loss, a client waits for retransmissions'
  );
}
