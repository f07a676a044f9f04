import { diskLossBy } from '../../../../replication/events/disk-loss.ts';
import { rowOfPolicy } from '../../../../replication/multi-leader/data/policies.ts';
import type { RegionTrouble } from '../../../../replication/multi-leader/observer/observer.ts';
import { policyIn } from '../../../../replication/multi-leader/settings.ts';
import type { ClaimName } from '../../checkers.ts';
import {
  allowed,
  findReason,
  promised,
  type ModePromises,
  type Promised,
  type RecordedLoad,
} from '../promise.ts';
import { isOneOf, type EventName } from '../../../../replication/events/event.ts';
import { judgeMeshClaim, meshEndingEvents } from './mesh-promises.ts';

/** Each text is a clause that says why there is no promise; null: there is one. */
interface Doubts {
  /** An acknowledged write may be gone in the end. */
  readonly loses: string | null;
  /** A session may see older data than before. */
  readonly forgets: string | null;
  /** A session may see an effect without its cause. */
  readonly reorders: string | null;
  /** The winner of a conflict may not fit the order of causes across keys. */
  readonly misorders: string | null;
  readonly diverges: string | null;
}

function findDoubts({ setup, model, happened, sessionsStayed }: RecordedLoad): Doubts {
  const { options, troubles } = setup;
  const policy = policyIn(options);
  const { order, followsCauses, showsAll } = rowOfPolicy(policy);
  const has = (...names: EventName[]): boolean => happened.some(({ name }) => isOneOf(name, ...names));
  // Each element of a set is a key that is written once, and counters merge.
  const competes = model !== 'set' && model !== 'counter';
  const gone = findReason(
    [has('reset'), 'the cluster began anew'],
    [happened.some((one) => diskLossBy(one) !== null), 'a disk lost writes, and replication is asynchronous'],
  );
  const combines = findReason([
    competes && order === undefined && !showsAll,
    `conflict=${policy} makes values that no client wrote`,
  ]);
  const eager = findReason([
    competes && options['eager'] === 'on',
    'with eager=on the winner depends on the order of arrival',
  ]);
  const forgets = findReason(
    [true, gone ?? combines ?? eager],
    [!sessionsStayed, 'sessions used more than one node, and replication is asynchronous'],
    [has('promoted', 'rewound', 'snapshot-installed'), 'a region changed its leader'],
    [competes && !followsCauses && !showsAll, `conflict=${policy} does not order writes by their causes`],
  );
  const misorders = findReason([has('stamp-ignored'), 'a clock was further ahead than max-skew']);
  return {
    loses: findReason(
      [true, gone ?? combines],
      [competes && !showsAll, `conflict=${policy} shows only one of several concurrent writes`],
      [
        troubles.includes('stranded' satisfies RegionTrouble) || has('snapshot-installed'),
        'a replaced leader may have trimmed writes that only it had',
      ],
    ),
    forgets: forgets ?? (competes ? misorders : null),
    reorders:
      forgets ??
      findReason([options['causal'] === 'off', 'with causal=off a change can overtake its causes']),
    misorders,
    diverges: eager ?? findReason([has('reset'), gone]),
  };
}

type Rule = (doubts: Doubts) => Promised;

function unless(doubt: string | null, why: string): Promised {
  return doubt === null ? promised(why) : allowed(doubt);
}

const noOrder: Rule = () => allowed('each leader applies concurrent writes in an order of its own');
const noTransactions: Rule = () => allowed('there are no transactions');
const ofSession: Rule = ({ forgets }) => unless(forgets, 'each session stayed with one node');
const ofCauses: Rule = ({ reorders }) =>
  unless(reorders, 'each session stayed with one node, which applies causes first');
const keepsWrites: Rule = ({ loses }) =>
  unless(loses, 'every change reaches all leaders, and concurrent ones are all kept');

const rules: Readonly<Record<ClaimName, Rule>> = {
  linearizable: noOrder,
  sequential: noOrder,
  'causal-convergence': ({ reorders, misorders }) =>
    unless(reorders ?? misorders, 'the hybrid clock orders all writes, causes first'),
  'causal-memory': () =>
    allowed('a write that arrives late can lose against one that the session saw earlier'),
  causal: ofCauses,
  'strict-serializable': noTransactions,
  serializable: noTransactions,
  'snapshot-isolation': noTransactions,
  'read-committed': noTransactions,
  'read-your-writes': ofSession,
  'monotonic-reads': ofSession,
  'monotonic-writes': ofCauses,
  'writes-follow-reads': ofCauses,
  'consistent-prefix': noOrder,
  'lost-writes': keepsWrites,
  'lost-updates': (doubts) => ({ ...keepsWrites(doubts), inTheEnd: true }),
  convergence: ({ diverges }) => unless(diverges, 'nodes with the same changes show the same values'),
  staleness: () => allowed('leaders replicate asynchronously'),
};

const endingEvents: readonly EventName[] = [
  'reset',
  'promoted',
  'rewound',
  'snapshot-installed',
  'stamp-ignored',
  ...meshEndingEvents,
];

/** The promises of multi-leader replication. They follow from the conflict policy, and from where sessions went. */
export const multiLeaderPromises: ModePromises = {
  permanent: [],
  isEnding: (event) => isOneOf(event.name, ...endingEvents) || diskLossBy(event) !== null,
  of(load) {
    if (load.setup.engine !== undefined) return (claim) => judgeMeshClaim(load, claim);
    const doubts = findDoubts(load);
    return (claim) => rules[claim](doubts);
  },
};
