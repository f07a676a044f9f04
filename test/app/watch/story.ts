import type { ClusterEvent } from '../../../src/model/event.ts';
import type { NodeObservation } from '../../../src/snapshot/build-snapshot.ts';
import type { FaultView, LinkView, Snapshot } from '../../../src/model/snapshot.ts';
import { linksOf } from '../../../src/model/link-endpoint.ts';
import { parsePosition } from '../../../src/replication/log/position.ts';
import type { ViewName } from '../../../src/app/text/view-names.ts';
import { renderFrame } from '../../../src/app/watch/watch-screen.tsx';
import { ScreenModel } from '../../../src/app/watch/model.ts';
import type { DiffView, Size } from '../../../src/app/watch/scene.ts';
import { at, node, sample, silent, type ClusterSample } from '../../cluster/client/sample.ts';
import { epochOf, statusOf } from '../../replication/single-leader/statuses.ts';
import { kindOf } from '../../support/kinds.ts';

const killed = { ...silent, state: 'killed', pid: null } as const;

function ids(count: number): readonly string[] {
  return Array.from({ length: count }, (_, i) => `n${i + 1}`);
}

function links(nodes: readonly string[], heldBy: (from: string, to: string) => string | null): LinkView[] {
  return linksOf(nodes).map(({ from, to }): LinkView => {
    const by = heldBy(from, to);
    const held = { forward: by === null ? 0 : 2048, back: 0 };
    return {
      from,
      to,
      state: by === null ? 'ok' : 'held',
      faults: by === null ? [] : [by],
      held,
      connections: 1,
      latencyMs: 0,
      delayMs: 0,
      roundTripMs: 0,
      bytes: 9000,
      frames: 90,
    };
  });
}

export function fault(id: string, text: string): FaultView {
  const hit = {
    byClass: { append: 14, heartbeat: 40 },
    payload: 14,
    bytes: 5120,
    connections: 2,
    counts: {},
  };
  return { id, kind: text.split(' ')[0]!, text, sinceMs: 3100, untilMs: null, hit };
}

/** `count` nodes, of which n1 leads, with these ends of their logs. */
function inOrder(count: number, endOf: (id: string) => number): readonly NodeObservation[] {
  return ids(count).map((id) =>
    node(id, { replicas: [at(endOf(id), { role: id === 'n1' ? 'leader' : 'follower' })] }),
  );
}

function shown(nodes: readonly NodeObservation[], over: ClusterSample): Snapshot {
  const whole = links(
    nodes.map(({ id }) => id),
    () => null,
  );
  return sample({ nodes, links: whole, events: 4, forMs: 1500, ...over });
}

/** `count` nodes in step at `index`, n1 leading. */
export function healthy(count: number, index: number, tMs: number): Snapshot {
  return shown(
    inOrder(count, () => index),
    { tMs },
  );
}

/** As `healthy`, with the last node so many entries behind. */
export function behind(count: number, index: number, missing: number, tMs: number): Snapshot {
  return shown(lastBehind(count, index, missing), { tMs });
}

function lastBehind(count: number, index: number, missing: number): readonly NodeObservation[] {
  const last = ids(count).at(-1)!;
  return inOrder(count, (id) => (id === last ? index - missing : index));
}

/** n1 is dead: it had three entries that no other node has, and n2 has more than the last. */
export function noLeader(count: number, index: number, tMs: number): Snapshot {
  const before = lastBehind(count, index, 5).with(0, inOrder(1, () => index + 3)[0]!);
  const nodes = before.map((one) => (one.id === 'n1' ? { ...one, ...killed } : one));
  return shown(nodes, { tMs, before, events: 6 });
}

/** n1, cut off, still leads its epoch; n2 leads a newer one, and n1's log has forked. */
export function twoLeaders(count: number, index: number, tMs: number): Snapshot {
  const nodes = ids(count).map((id) => {
    if (id === 'n1') return node(id, { replicas: [at(index + 3, { role: 'leader', pending: 3 })] });
    const log = [
      [epochOf(1, 'n1'), index - 4],
      [epochOf(2, 'n2'), index],
    ] as const;
    const role = id === 'n2' ? 'leader' : 'follower';
    return node(id, { replicas: [statusOf(log, { role, leader: 'n2' })] });
  });
  const isCut = (from: string, to: string): boolean => from !== 'client' && (from === 'n1' || to === 'n1');
  return shown(nodes, {
    tMs,
    events: 7,
    links: links(ids(count), (from, to) => (isCut(from, to) ? 'f1' : null)),
    faults: [fault('f1', 'isolate n1')],
  });
}

/** Half of the nodes cut from the other; one node dead, one paused. */
export function halved(count: number, index: number, tMs: number): Snapshot {
  const half = Math.ceil(count / 2);
  const sideOf = (id: string): number => (ids(half).includes(id) ? 0 : 1);
  const groups = [ids(half), ids(count).slice(half)].map((group) => group.join(',')).join('/');
  const before = lastBehind(count, index, Math.min(12, index));
  const nodes = before.map((one) => {
    if (one.id === 'n7') return { ...one, ...killed };
    return one.id === 'n9' ? { ...one, ...silent, state: 'paused' as const } : one;
  });
  return shown(nodes, {
    tMs,
    before,
    events: 8,
    links: links(ids(count), (from, to) => (from !== 'client' && sideOf(from) !== sideOf(to) ? 'f2' : null)),
    faults: [fault('f2', `partition ${groups}`)],
  });
}

export const happened: readonly ClusterEvent[] = [
  { seq: 1, tMs: 100, node: null, name: 'up', fields: { nodes: 3, mode: 'single-leader', kept: false } },
  { seq: 2, tMs: 300, node: 'n1', name: 'promoted', fields: { epoch: '1@n1', at: '1@n1/1' } },
  { seq: 3, tMs: 320, node: 'n2', name: 'following', fields: { leader: 'n1', epoch: '1@n1' } },
  { seq: 4, tMs: 400, node: null, name: 'ready', fields: {} },
  {
    seq: 5,
    tMs: 3100,
    node: null,
    name: 'isolate',
    fields: { id: 'f1', text: 'isolate n1', links: 4, connections: 4 },
  },
  { seq: 6, tMs: 4100, node: 'n3', name: 'suspected', fields: { node: 'n1', epoch: '1@n1' } },
  { seq: 7, tMs: 5200, node: 'n2', name: 'promoted', fields: { epoch: '2@n2', at: '2@n2/1311' } },
];

/** A key of two-cell characters, one that would break a line, one that is long. */
export const differing: DiffView = {
  kind: 'read',
  diff: {
    reference: {
      name: 'n2',
      about: 'n2, the leader, at 2@n2/1310',
      node: 'n2',
      at: parsePosition('2@n2/1310')!,
      keys: 120,
      leads: true,
    },
    nodes: [
      {
        node: 'n1',
        state: 'diverged',
        forked: true,
        at: parsePosition('1@n1/1313')!,
        size: 121,
        keys: [
          {
            key: '日本語のとても長い名前のキー',
            state: 'diverged',
            reference: '東京',
            node: '京都',
            changedAt: null,
          },
          { key: 'a\nb', state: 'diverged', reference: null, node: 'x'.repeat(200), changedAt: null },
        ],
      },
      { node: 'n2', state: 'equal', forked: false, at: parsePosition('2@n2/1310')!, size: 120, keys: [] },
      {
        node: 'n3',
        state: 'behind',
        forked: false,
        at: parsePosition('2@n2/1298')!,
        size: 120,
        keys: [
          { key: 'cart:7', state: 'behind', reference: 'milk, eggs', node: 'milk', changedAt: '2@n2/1305' },
        ],
      },
    ],
  },
};

export interface TellOptions {
  readonly view?: ViewName;
  readonly ascii?: boolean;
  readonly size?: Size;
  readonly called?: string;
  readonly diff?: DiffView;
}

export class RenderedModel extends ScreenModel {
  /** The rows of the screen, as Ink draws them. */
  rows({ colour = false } = {}): readonly string[] {
    return renderFrame(this.frame(), colour);
  }
}

/** A model that has seen these snapshots, one after the other, and what happened. */
export function told(snapshots: readonly Snapshot[], options: TellOptions = {}): RenderedModel {
  const [first, ...rest] = snapshots;
  const { view = 'overview', ascii = false, size = { columns: 80, rows: 24 }, called = 'replab' } = options;
  const model = new RenderedModel({
    kind: kindOf(first),
    snapshot: first!,
    view,
    ascii,
    called,
    size,
    nowMs: first!.tMs,
  });
  for (const snapshot of rest) model.receive(snapshot, snapshot.tMs);
  model.add(happened);
  if (options.diff !== undefined) model.compared(options.diff);
  return model;
}

/** Ten seconds of writes with a follower that falls behind and catches up. */
export function writing(count: number): readonly Snapshot[] {
  return Array.from({ length: 20 }, (_, i) => {
    const missing = i < 8 ? 0 : i < 16 ? (i - 7) * 12 : 4;
    return behind(count, 900 + i * 20, missing, 1000 + i * 500);
  });
}
