import { describe, expect, test } from 'vitest';
import { firstLayout, type ChangePhase, type Layout } from '../../../src/replication/layout.ts';
import { MovePlan, type MoveStep } from '../../../src/replication/leaderless/move-plan.ts';
import { leaderlessSettings } from '../../../src/replication/leaderless/settings.ts';
import type { LeaderlessStatus } from '../../../src/replication/leaderless/status.ts';
import { diskOf, type NodeId } from '../../../src/replication/node-id.ts';
import { noRepairCounts } from '../../../src/replication/status/repair-counts.ts';
import { threeNodes as three } from './solo.ts';
import { noHints, roundOf, statusOf } from './statuses.ts';

const four = [...three, 'n4'];
const joining = (phase: ChangePhase): Layout => ({ ...firstLayout(three), change: { to: four, phase } });
const leaving = (phase: ChangePhase): Layout => ({ ...firstLayout(four), change: { to: three, phase } });

interface Situation {
  readonly down?: readonly NodeId[];
  readonly isForced?: boolean;
  readonly statuses?: Readonly<Record<NodeId, Partial<LeaderlessStatus> | null>>;
  readonly incarnation?: number;
}

/** The next step in a cluster of four nodes, with n = 3 and w = 2. */
function next(
  plan: MovePlan,
  layout: Layout,
  wanted: readonly NodeId[],
  situation: Situation = {},
): MoveStep {
  const { down = [], isForced = false, statuses = {}, incarnation = 1 } = situation;
  const living = four
    .filter((id) => !down.includes(id))
    .map((id) => ({
      id,
      disk: diskOf(id, incarnation),
      status: statuses[id] === null ? null : statusOf({ layout: layout.number, ...statuses[id] }),
    }));
  return plan.next({ layout, wanted, living, isForced, regions: {}, settings: leaderlessSettings({}, four) });
}

const announces = (layout: Layout) => ({ do: 'announce', layout: { ...layout, number: 2 } });
const waits = (node: NodeId, why: string, isStuck: boolean) => ({ do: 'wait', node, why, isStuck });
const unconfirmed = waits('n2', 'n2 has not confirmed the change', false);
const n4Down = { down: ['n4'] };
const lastCopy = 'The disk of n4 may have the last copy of a write; only --force gives it up unread';

function orderIn(step: MoveStep) {
  expect(step).toMatchObject({ do: 'order', command: { kind: 'repair', collect: false } });
  const { node, command } = step as { node: NodeId; command: { id: string; from: readonly NodeId[] } };
  return { node, id: command.id, from: command.from.toSorted() };
}

test.for<readonly [string, Layout, readonly NodeId[], object, Situation?]>([
  ['the wanted nodes need no step', firstLayout(four), four, { do: 'nothing' }],
  ['a silent node is awaited', firstLayout(four), three, unconfirmed, { statuses: { n2: null } }],
  ['an old layout is awaited', firstLayout(four), three, unconfirmed, { statuses: { n2: { layout: 0 } } }],
  ['a join begins with copying', firstLayout(three), four, announces(joining('copying'))],
  ['a removal begins with copying', firstLayout(four), three, announces(leaving('copying'))],
  ['a join comes before a removal', firstLayout(three), four.slice(1), announces(joining('copying'))],
  ['leaving follows reading', joining('reading'), four, announces(joining('leaving'))],
  ['an unwanted join goes back to copying', joining('reading'), three, announces(joining('copying'))],
  [
    'an unwanted join ends, also if its node is down',
    joining('copying'),
    three,
    announces(firstLayout(three)),
    n4Down,
  ],
  ['an unwanted removal ends', leaving('copying'), four, announces(firstLayout(four)), n4Down],
  ['there is no way back from leaving', joining('leaving'), three, { do: 'order', node: 'n4' }],
  [
    'a node that joins must run',
    joining('copying'),
    four,
    waits('n4', 'n4 must get keys, but is down', true),
    n4Down,
  ],
  ['a node that leaves must run', leaving('reading'), three, waits('n4', lastCopy, true), n4Down],
  [
    '--force gives its disk up',
    leaving('reading'),
    three,
    announces(leaving('leaving')),
    { ...n4Down, isForced: true },
  ],
])('%s', ([, layout, wanted, step, situation]) => {
  expect(next(new MovePlan(), layout, wanted, situation)).toMatchObject(step);
});

describe('a new home', () => {
  /** A plan that has ordered n4 to pull. `report` gives the step after n4 has reported on that round. */
  function copying(situation: Situation = {}) {
    const plan = new MovePlan();
    const order = orderIn(next(plan, joining('copying'), four, situation));
    const report = (round: object, later: Situation = situation, layout = joining('copying')) =>
      next(plan, layout, four, { ...later, statuses: { n4: { round: roundOf(order.id, round) } } });
    return { plan, order, report };
  }

  test('pulls from all old homes, and then reads go to it', () => {
    const { plan, order, report } = copying();
    expect(order).toMatchObject({ node: 'n4', from: three });
    expect(orderIn(report({ id: 'of the operator', complete: three }))).toEqual(order);
    expect(report({ running: true })).toEqual(waits('n4', 'n4 copies keys', false));
    const counts = { ...noRepairCounts, keysCopied: 5 };
    expect(report({ complete: three, counts })).toEqual(announces(joining('reading')));
    expect(plan.moved.keysCopied).toBe(5);
    // It is a home of about three quarters of the 256 partitions.
    expect(Math.abs(plan.moved.partitions - 192)).toBeLessThan(20);
  });

  test('reports a failed pull, and repeats only that one', () => {
    const { order, report } = copying();
    const round = { complete: ['n1', 'n3'], failed: [{ node: 'n2', why: 'n2 did not answer n4' }] };
    expect(report(round)).toEqual({ ...waits('n2', 'n2 did not answer n4', true), asker: 'n4' });
    const again = orderIn(report(round));
    expect(again.from).toEqual(['n2']);
    expect(again.id).not.toBe(order.id);
  });

  test('does without one old home that has gone down', () => {
    const round = { complete: ['n1', 'n3'], failed: [{ node: 'n2', why: 'n2 did not answer n4' }] };
    expect(copying().report(round, { down: ['n2'] })).toEqual(announces(joining('reading')));
  });

  test('waits while w old homes are down', () => {
    const { order, report } = copying({ down: ['n2', 'n3'] });
    expect(order.from).toEqual(['n1']);
    const why = 'with w = 2, acknowledged writes may be only on n2 and n3';
    expect(report({ complete: ['n1'] })).toMatchObject({ do: 'wait', why, isStuck: true });
  });

  test.for([
    ['on a new disk', { incarnation: 2 }, 1],
    ['in a new layout', {}, 2],
  ] as const)('pulls from all again %s', ([, situation, number]) => {
    const step = copying().report({ complete: three }, situation, { ...joining('copying'), number });
    expect(orderIn(step).from).toEqual(three);
  });
});

const holding = (suspects: readonly NodeId[] = []) => ({ hints: { ...noHints, held: { n2: 1 } }, suspects });
const heldByN4 = (isStuck: boolean) => ({ ...waits('n2', 'n4 holds hints for n2', isStuck), asker: 'n4' });

test.for<readonly [string, NonNullable<Situation['statuses']>, object]>([
  ['ends when the new homes have pulled', {}, announces(firstLayout(three))],
  ['does not wait for the hints of a node that stays', { n1: holding() }, announces(firstLayout(three))],
  ['waits for the hints of the node that leaves', { n4: holding() }, heldByN4(false)],
  ['is stuck if that node suspects their home', { n4: holding(['n2']) }, heldByN4(true)],
])('a removal %s', ([, given, last]) => {
  const plan = new MovePlan();
  const statuses = { ...given };
  const pulled = three.map(() => {
    const { node, id, from } = orderIn(next(plan, leaving('leaving'), three, { statuses }));
    statuses[node] = { ...statuses[node], round: roundOf(id, { complete: from }) };
    return node;
  });
  expect(pulled.toSorted()).toEqual(three);
  expect(next(plan, leaving('leaving'), three, { statuses })).toEqual(last);
});
