import {
  freshComparisonMs,
  listNotes,
  measureComparisonAge,
  type NodeView,
  type Snapshot,
} from '../../model/snapshot.ts';
import { clientAt } from '../../model/link-endpoint.ts';
import { eachShard, shardCount } from '../../model/shard-view.ts';
import { exactDuration, formatDuration } from '../../lib/duration.ts';
import { fold } from '../../lib/fold.ts';
import { count } from '../../lib/text.ts';
import { faultTable } from './fault-text.ts';
import { columnsOf } from './replica-columns.ts';
import { judgeState, type ShownState } from './replica-state.ts';
import { isBrief, type Style } from '../../lib/style.ts';
import { table, type TableCell } from './table.ts';
import { escapeControls } from '../../lib/controls.ts';
import type { ClusterKind, Engine } from '../../cluster/servers/kind.ts';
import { parseAddressBehaviour } from '../../model/address.ts';

/** The verdict, a line about the cluster, its nodes, and the faults in force. `?` means "not known". */
export function statusText(kind: ClusterKind, snapshot: Snapshot, style: Style, columns = Infinity): string {
  const folded = (line: string): string => fold(escapeControls(line), columns).join('\n');
  const about = [
    aboutLine(kind, snapshot, style),
    ...comparisonLine(snapshot),
    ...distanceLine(snapshot),
    ...(showsPorts(kind, style) ? addressLine(snapshot) : []),
    ...behaviourLine(snapshot),
    ...readersLine(snapshot),
  ];
  const parts = [
    [verdictLine(snapshot, style, columns), ...about.map((line) => style.dim(folded(line)))].join('\n'),
    nodeTable(kind, snapshot, style),
  ];
  const past = kind.descriptor.fields.recount?.(snapshot) ?? [];
  if (past.length > 0) parts.push(past.map(folded).join('\n'));
  const notes = listNotes(snapshot).map(({ text, isRoutine }) =>
    style[isRoutine ? 'dim' : 'caution'](folded(text)),
  );
  if (notes.length > 0) parts.push(notes.join('\n'));
  const burdens = snapshot.nodes.flatMap(burdenLine);
  if (burdens.length > 0) parts.push(burdens.join('\n'));
  if (snapshot.faults.length > 0) parts.push(faultTable(snapshot.faults, snapshot.tMs, style));
  return parts.join('\n\n');
}

/** The clock error of a node, and the requests that wait there. Empty if there are none. */
function burdenLine({ id, clockErrorMs, waiting }: NodeView): readonly string[] {
  const error = clockErrorMs ?? 0;
  const off = `clock ${formatDuration(Math.abs(error))} ${error > 0 ? 'ahead' : 'behind'}`;
  const { requests, oldestMs } = waiting;
  const words = [
    ...(error === 0 ? [] : [off]),
    ...((requests ?? 0) === 0
      ? []
      : [`${count(requests!, 'request')} waiting, the first for ${formatDuration(oldestMs!)}`]),
  ];
  return words.length === 0 ? [] : [`${id}  ${words.join(', ')}`];
}

function aboutLine({ engine, descriptor }: ClusterKind, snapshot: Snapshot, style: Style): string {
  const { mode, nodes, options, tMs, divergence, events } = snapshot;
  const shards = shardCount(snapshot);
  return [
    ...listDatabase(engine),
    mode,
    count(nodes.length, 'node'),
    ...(shards === 1 ? [] : [count(shards, 'shard')]),
    ...(descriptor.fields.briefOptions?.(options) ?? []),
    `up ${formatSeconds(tMs)}`,
    // The verdict already names the nodes that are behind.
    ...(divergence.state === 'behind' ? [] : [`contents ${divergence.state}`]),
    ...(isBrief(style) ? [] : [`event ${events}`]),
  ].join(' · ');
}

/** Says when the data were last compared, if that is not possible now. Attached servers have no pid, and no digests. */
function comparisonLine(snapshot: Snapshot): readonly string[] {
  const { nodes, health, divergence } = snapshot;
  const answering = nodes.filter(({ role, pid }) => role !== null && pid !== null);
  if (answering.length < 2 || health.shards[0]?.compared === undefined || divergence.state === 'equal')
    return [];
  const ageMs = measureComparisonAge(snapshot);
  if (ageMs < freshComparisonMs) return [];

  const reason = 'data are not compared while writes go on or nodes lag';
  if (ageMs === Infinity) return [`${reason}; no comparison yet`];
  const differs = divergence.state === 'diverged' || divergence.state === 'forked';
  return [`${reason}; last ${differs ? 'compared' : 'equal'} ${formatSeconds(ageMs)} ago`];
}

/** The line about a cluster begins with its database, if it has one. */
export function listDatabase({ productTitle }: Engine): readonly string[] {
  return productTitle === undefined ? [] : [productTitle];
}

/** Empty for the default of `--address`. */
function behaviourLine({ addressBehaviour = '', addressConnections }: Snapshot): readonly string[] {
  const behaviour = parseAddressBehaviour(addressBehaviour);
  if (behaviour === null || behaviour.kind === 'close') return [];
  const left = addressConnections?.atOldLeader ?? 0;
  const effect =
    behaviour.kind === 'stale'
      ? `moves ${behaviour.forMs === 0 ? 'at once' : `${exactDuration(behaviour.forMs)} late`}`
      : `old connections ${describeSilence(behaviour.kind)}`;
  return [
    `address ${behaviour.kind}: ${effect}${left === 0 ? '' : ` · ${count(left, 'connection')} at an old leader`}`,
  ];
}

/** Empty for the default of `--replica-address`. */
function readersLine({
  replicaAddressBehaviour: kind = 'close',
  addressConnections,
}: Snapshot): readonly string[] {
  if (kind === 'close') return [];
  const left = addressConnections?.readersAtLeader ?? 0;
  const effect =
    kind === 'stale' ? 'connections stay' : `connections to a dead node ${describeSilence(kind)}`;
  return [
    `replica-address ${kind}: ${effect}${left === 0 ? '' : ` · ${count(left, 'reader')} at the leader`}`,
  ];
}

function describeSilence(kind: string): string {
  return kind === 'blackhole' ? 'lose all packets' : 'hang';
}

/** `cluster address 127.0.0.1:41000`. Only `--json` has the addresses for clients in regions. */
function addressLine({ address, addresses }: Snapshot): readonly string[] {
  if (address !== null) return [`cluster address ${address}`];
  const each = addresses
    .filter(({ region }) => region === null)
    .map((one) => `shard ${one.shard} ${one.address}`);
  return each.length === 0 ? [] : [`cluster addresses: ${each.join(', ')}`];
}

/** `round trips: us-eu 80ms, us-ap 216ms`; nothing without regions. */
function distanceLine({ nodes, links }: Snapshot): readonly string[] {
  const regions = Object.keys(nodes[0]?.address.clientAt ?? {});
  const oneWay = (from: string, to: string): number | null => {
    const there = nodes.find(({ region }) => region === to)?.id;
    return links.find((link) => link.from === clientAt(from) && link.to === there)?.latencyMs ?? null;
  };
  const words = regions.flatMap((a, i) =>
    regions.slice(i + 1).flatMap((b) => {
      const ms = oneWay(a, b) ?? oneWay(b, a);
      return ms === null ? [] : [`${a}-${b} ${formatDuration(2 * ms)}`];
    }),
  );
  return words.length === 0 ? [] : [`round trips: ${words.join(', ')}`];
}

/** The time is rounded to seconds, because users do not need an age in milliseconds. */
function formatSeconds(ms: number): string {
  return formatDuration(Math.max(1, Math.round(ms / 1000)) * 1000);
}

function nodeTable(kind: ClusterKind, snapshot: Snapshot, style: Style): string {
  const placed = snapshot.nodes.some(({ region }) => region !== null);
  const shards = eachShard(snapshot);
  const sharded = shards.length > 1;
  const replicas = snapshot.nodes.flatMap((_, i) =>
    shards.map((shard) => ({ shard, node: shard.nodes[i]! })),
  );
  const isFilled = (cell: (node: NodeView) => unknown): boolean =>
    !kind.engine.printsStatus || snapshot.nodes.some((node) => node.role !== null && cell(node) !== '-');
  const columns = columnsOf(kind.descriptor).filter(({ cell }) => isFilled(cell));
  const [hasKeys, hasPorts] = [isFilled(({ keys }) => keys ?? '-'), showsPorts(kind, style)];
  const optional = [...(placed ? ['REGION'] : []), ...(sharded ? ['SHARD'] : [])];
  const numbers = [...(hasKeys ? ['KEYS'] : []), ...(hasPorts ? ['PORT'] : [])];
  const titles = ['NODE', ...optional, 'STATE', ...columns.map(({ title }) => title), ...numbers];
  const rows = replicas.map(({ shard, node }, i): TableCell[] => [
    { text: node.id, paint: 'bold' },
    ...(placed ? [node.region ?? '-'] : []),
    ...(sharded ? [String(i % shards.length)] : []),
    stateCell(judgeState(node, shard, kind)),
    ...columns.map(({ cell }) => cell(node)),
    ...(hasKeys ? [String(node.keys ?? '?')] : []),
    ...(hasPorts ? [portOf(node)] : []),
  ]);
  return table(
    titles,
    rows,
    style,
    numbers.map((title) => titles.indexOf(title)),
  );
}

function showsPorts({ engine }: ClusterKind, style: Style): boolean {
  return !isBrief(style) && !engine.hasPrivatePorts;
}

/** The port of the node for Redis clients. */
function portOf({ address }: NodeView): string {
  return address.client === null ? '-' : address.client.slice(address.client.lastIndexOf(':') + 1);
}

function stateCell({ text, paint }: ShownState): TableCell {
  return paint === null ? text : { text, paint };
}

/** The name of the cluster, and the supervisor's verdict about its health. */
function verdictLine({ cluster, health }: Snapshot, style: Style, columns: number): string {
  const indent = `${cluster}: `.length;
  const lines = fold(escapeControls(health.summary), columns, indent).join('\n').trimStart();
  // A reader never types the name that a lab has made up for its cluster.
  const name = isBrief(style) && cluster.startsWith('lab-') ? '' : `${style.bold(cluster)}: `;
  return name + style[health.level](lines);
}
