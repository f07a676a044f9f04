import { isFaultStart, type ClusterEvent } from '../../../model/event.ts';
import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import { formatDuration } from '../../../lib/duration.ts';
import { isOneOf } from '../../../replication/events/event.ts';
import { eventRows } from '../event-rows.ts';
import type { Glyphs } from '../glyphs.ts';
import { bucketMs } from '../history.ts';
import { safe, type Line, type Span } from '../../text/line.ts';
import { shownReplicaOf } from '../../text/replica-columns.ts';
import { cellOf, roleOf, shortBytes, sinceUp, wireOf } from '../node-words.ts';
import type { Scene } from '../scene.ts';
import { selectedView } from '../selection.ts';
import { peakOf, sparkline } from '../sparkline.ts';
import { body, scrolled, type View } from '../view.ts';
import { drawEvent, isNamedIn, maxEventRows } from './events.ts';
import { faultLines } from './faults.ts';
import { rule } from './rule.ts';

/** The page of the selected node. */
export const nodeView: View = (scene, { columns, rows }) => {
  const node = selectedView(scene);
  if (node === null) return body([[['bad', `there is no ${scene.state.selected}`]]]);
  const { history, glyphs, events, snapshot } = scene;
  const lags = (history.lag.get(node.id) ?? []).slice(-Math.max(10, columns - 10));
  const isOwn = (event: ClusterEvent): boolean =>
    event.node === node.id || (isFaultStart(event) && isNamedIn(event.fields.text, node.id));
  // These two events mark the start of the cluster, which is one row here too.
  const own = {
    ...scene,
    events: events.filter((event) => isOwn(event) || isOneOf(event.name, 'up', 'ready')),
  };
  const faults = snapshot.faults.filter(
    ({ id, text, trap }) =>
      isNamedIn(text, node.id) || trap?.fired?.node === node.id || meets(snapshot, id, node.id),
  );
  const inForce = faultLines({ ...scene, snapshot: { ...snapshot, faults } }, columns);
  const hasLag = scene.kind.descriptor.leaderPer === 'shard';
  const facts = fields(node, scene);
  const names = Math.max(12, ...facts.map(([name]) => name.length + 1));
  const lines: Line[] = [
    ...facts.map(([name, ...value]): Line => [['dim', name.padEnd(names)], ...value]),
    ...(faults.length === 0 ? [] : [[], rule(`faults that affect ${node.id}`, columns, glyphs), ...inForce]),
    [],
    ...(hasLag ? lagLines(lags, columns, glyphs) : []),
    rule(`events of ${node.id}`, columns, glyphs),
    ...(own.events.length === 0 ? [[['dim', 'no events yet']] as const] : []),
    ...eventRows(own.events, scene.state.view === 'events' ? scene.state.filter : '')
      .toReversed()
      .flatMap((row) => drawEvent(row, null, { columns, rows: maxEventRows }, own)),
  ];
  return { ...scrolled(lines, rows, scene.state.scroll), buckets: hasLag ? lags.length : 0 };
};

function lagLines(lags: readonly (number | null)[], columns: number, glyphs: Glyphs): readonly Line[] {
  const seconds = Math.round((lags.length * bucketMs) / 1000);
  const peak = peakOf([lags]);
  return [
    rule(`lag, last ${seconds}s, peak ${peak}`, columns, glyphs),
    [['caution', sparkline(lags, peak, glyphs)]],
    [],
  ];
}

function suspectsOf({ suspects }: NodeView): Span {
  return suspects === null ? ['dim', '?'] : suspects.join(' ') || ['dim', 'no node'];
}

/** True if the fault affects a link from or to the node. */
function meets({ links }: Snapshot, fault: string, id: string): boolean {
  return links.some(({ from, to, faults }) => (from === id || to === id) && faults.includes(fault));
}

function fields(node: NodeView, scene: Scene): readonly (readonly [string, ...Span[]])[] {
  const plain = (value: number | string | null): Span => (value === null ? ['dim', '?'] : String(value));
  const last = scene.history.seen.get(node.id);
  const seen =
    node.role === null && last !== undefined ? [['dim', `  last seen ${sinceUp(last.tMs)}`] as const] : [];
  const facts = shownReplicaOf(scene.kind.descriptor);
  const all: ReturnType<typeof fields> = [
    [
      'node',
      ['bold', node.id],
      '  ',
      roleOf(node, scene),
      ['dim', node.region === null ? '' : `  in ${node.region}`],
    ],
    ...facts.map((fact): readonly [string, ...Span[]] => [
      fact.title,
      cellOf(fact, node, scene),
      ...(fact.lasts ? seen : []),
    ]),
    ...(scene.kind.descriptor.leaderPer === 'shard'
      ? [['link', wireOf(node, scene), ['dim', '  to the leader']] as const]
      : []),
    ['keys', plain(node.keys)],
    ['waiting', plain(node.pending), ['dim', '  writes that wait for other replicas']],
    ...(facts.some(({ title }) => title === 'suspects') ? [] : [['suspects', suspectsOf(node)] as const]),
    ...(node.stopped === null ? [] : [['problem', ['bad', safe(node.stopped, scene.ascii)]] as const]),
    ['process', `pid ${node.pid ?? '-'}`, ['dim', `  boot ${node.boot ?? '?'}  disk ${node.disk}`]],
    ...(node.memory === null ? [] : [['memory', shortBytes(Math.round(node.memory / 1e6) * 1e6)] as const]),
    [
      'clients',
      plain(node.address.client),
      ['dim', `  for any ${scene.kind.engine.productTitle ?? 'Redis'} client; network faults apply`],
    ],
    ['direct', plain(node.address.direct), ['dim', '  without the proxy: network faults do not apply']],
    ...(node.busyMs > 0 && node.state === 'running'
      ? [['silent', ['caution', formatDuration(Math.floor(node.busyMs / 1000) * 1000)]] as const]
      : []),
  ];
  const { printsStatus, hasPrivatePorts } = scene.kind.engine;
  const hidden = [printsStatus ? ['waiting', 'suspects'] : [], hasPrivatePorts ? ['clients', 'direct'] : []];
  return all.filter(([name]) => !hidden.flat().includes(name));
}
