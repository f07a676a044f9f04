import { busy, only } from './conditions.ts';
import type { SingleLeaderSimOptions } from '../../../../../src/verify/sim/single-leader/options.ts';
import type { Planted } from '../../planted/planted.ts';

const promotion = 'replication/single-leader/operator/promotion.ts';
const steps = 'replication/single-leader/operator/promotion-steps.ts';
const replica = 'replication/single-leader/replica/replica.ts';
const held = 'replication/single-leader/replica/held-requests.ts';

/** Entries of a paused leader are still on their way while another node is promoted. */
const slowPauses: Partial<SingleLeaderSimOptions> = {
  ...busy,
  nodes: ['n1', 'n2', 'n3'],
  modeOptions: { sync: '1' },
  network: { latencyMs: [50, 300], loss: 0, duplicate: 0, reorder: 0, backoffMs: [50, 500] },
  chaos: { kinds: ['pause', 'promote'], gapMs: [20, 200], lastsMs: [400, 1200] },
};

/** The supervisor forgets the epochs of nodes that do not answer. */
const forgets: Partial<SingleLeaderSimOptions> = {
  operatorRemembers: false,
  ...only('isolate', 'promote-forced', 'kill'),
};

const survives = 'a write acknowledged before survives a promotion that a holder took part in';
const notAfter = 'no write is acknowledged after a promotion that a holder took part in has lost it';

/** Bugs of the supervisor's part: whom it promotes, under which epoch. */
export const operator: readonly Planted[] = [
  {
    bug: 'who is ahead is judged by the length of logs alone',
    edits: [
      [
        promotion,
        'comparePositions(b.status.received, a.status.received)',
        'b.status.received.index - a.status.received.index',
      ],
      [
        promotion,
        'comparePositions(best.status.received, candidate.status.received) <= 0',
        'best.status.received.index <= candidate.status.received.index',
      ],
    ],
    caughtBy: [survives],
    options: { modeOptions: { sync: '1' }, ...only('isolate', 'promote', 'kill') },
  },
  {
    bug: 'a leader that answers is replaced without being asked to hand over',
    edits: [[steps, 'yield* switchOver(plan, seen, leader, own)', 'yield* takeOver(plan, seen, own)']],
    caughtBy: [survives, notAfter],
    options: { ...busy, ...only('promote') },
  },
  {
    bug: 'a leader takes writes after it has said where its log ends, and steps down all the same',
    edits: [
      [held, 'if (role instanceof Leader) return isWrite(op);', 'if (role instanceof Leader) return false;'],
      ['replication/single-leader/replica/operator-commands.ts', ' && samePosition(at, last)', ''],
    ],
    caughtBy: [survives],
    options: { ...busy, ...only('promote') },
  },
  {
    bug: 'followers of a silent leader go on taking its entries while another is promoted',
    edits: [[steps, 'others.length > 0 &&', 'others.length > 99 &&']],
    caughtBy: [notAfter],
    options: slowPauses,
  },
  {
    bug: 'a discarded write is said to have needed one copy more than the rule asked for',
    edits: [
      ['replication/single-leader/ack-rule.ts', '? 1 : 1 + copiesRequired', '? 1 : 2 + copiesRequired'],
    ],
    caughtBy: ['the number of its copies never rules out a write that was acknowledged'],
    options: { modeOptions: { sync: 'none' }, ...only('isolate', 'failover', 'kill') },
  },
  {
    bug: 'a forced failover keeps its first choice although another follower is ahead by then',
    edits: [
      [
        'replication/single-leader/operator/failover-steps.ts',
        'aheadOf(own, findHeirs(plan, seen.answered, old))',
        'aheadOf(own, [])',
      ],
    ],
    caughtBy: [notAfter],
    options: { ...slowPauses, ...only('failover'), nodes: ['n1', 'n2', 'n3', 'n4', 'n5'] },
  },
  {
    bug: 'a leader that holds writes back waits for the supervisor, however long that is dead',
    edits: [[replica, "else if (name === 'held') this.#gate.serveHeld();", '']],
    caughtBy: ['a whole cluster takes a write'],
    options: {
      modeOptions: { sync: 'none' },
      ...only('switchover'),
      nodes: ['n1', 'n2'],
      workload: { ...busy.workload!, clients: 1, thinkMs: [0, 600] },
      faultsMs: 1500,
    },
  },
  {
    bug: 'epochs have a number and no disk: two promotions may choose the same',
    edits: [
      [
        'replication/log/position.ts',
        'return `${epoch.number}@${diskName(epoch.disk)}`;',
        'return String(epoch.number);',
      ],
      [
        'replication/log/position.ts',
        'return a.number - b.number || a.disk - b.disk;',
        'return a.number - b.number;',
      ],
      [
        'replication/log/position.ts',
        'return a.number === b.number && a.disk === b.disk;',
        'return a.number === b.number;',
      ],
    ],
    caughtBy: ['at most one leader per epoch'],
    options: forgets,
  },
];
