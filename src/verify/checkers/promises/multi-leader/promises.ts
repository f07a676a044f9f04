/**
 * Says which claims a multi-leader cluster has promised to a load. That follows from its conflict policy, and from the
 * nodes that the sessions used. For example, `read-your-writes` is promised only if each session stayed with one node.
 * And a policy that shows only one of several concurrent writes promises `lost-writes` only for sets and counters, whose
 * writes never compete.
 */
import { diskLossBy } from '../../../../replication/events/disk-loss.ts';
import { conflictPolicyOf } from '../../../../replication/multi-leader/data/policies.ts';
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

/** What may go wrong in a load. Each text is a clause that says why. Null: it cannot happen, so the cluster makes a promise. */
interface Risks {
  /** An acknowledged write may be gone in the end. */
  readonly loses: string | null;
  /** A session may see older data than before. */
  readonly forgets: string | null;
  /** A session may see an effect without its cause. */
  readonly reorders: string | null;
  /** The winner of a conflict may not fit the order of causes across keys. */
  readonly misorders: string | null;
  /** Nodes with the same changes may show different values. */
  readonly diverges: string | null;
}

function findRisks({ setup, model, happened, sessionsStayed }: RecordedLoad): Risks {
  const { options, troubles } = setup;
  const policy = policyIn(options);
  const { order, followsCauses, showsAll } = conflictPolicyOf(policy);
  const has = (...names: EventName[]): boolean => happened.some(({ name }) => isOneOf(name, ...names));

  // Each element of a set is a key that is written once, and counters merge.
  const writesCompete = model !== 'set' && model !== 'counter';
  const dataLoss = findReason(
    [has('reset'), 'the cluster began anew'],
    [happened.some((one) => diskLossBy(one) !== null), 'a disk lost writes, and replication is asynchronous'],
  );
  const mergesValues = findReason([
    writesCompete && order === undefined && !showsAll,
    `conflict=${policy} makes values that no client wrote`,
  ]);
  const dependsOnArrival = findReason([
    writesCompete && options['eager'] === 'on',
    'with eager=on the winner depends on the order of arrival',
  ]);

  const forgets = findReason(
    [true, dataLoss ?? mergesValues ?? dependsOnArrival],
    [!sessionsStayed, 'sessions used more than one node, and replication is asynchronous'],
    [has('promoted', 'rewound', 'snapshot-installed'), 'a region changed its leader'],
    [
      writesCompete && !followsCauses && !showsAll,
      `conflict=${policy} does not order writes by their causes`,
    ],
  );
  const misorders = findReason([has('stamp-ignored'), 'a clock was further ahead than max-skew']);
  return {
    loses: findReason(
      [true, dataLoss ?? mergesValues],
      [writesCompete && !showsAll, `conflict=${policy} shows only one of several concurrent writes`],
      [
        troubles.includes('stranded' satisfies RegionTrouble) || has('snapshot-installed'),
        'a replaced leader may have trimmed writes that only it had',
      ],
    ),
    forgets: forgets ?? (writesCompete ? misorders : null),
    reorders:
      forgets ??
      findReason([options['causal'] === 'off', 'with causal=off a change can overtake its causes']),
    misorders,
    diverges: dependsOnArrival ?? findReason([has('reset'), dataLoss]),
  };
}

type Rule = (risks: Risks) => Promised;

/** Promises a claim for the reason `why`, unless there is a risk. */
function unless(risk: string | null, why: string): Promised {
  return risk === null ? promised(why) : allowed(risk);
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
  'lost-updates': (risks) => ({ ...keepsWrites(risks), inTheEnd: true }),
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

export const multiLeaderPromises: ModePromises = {
  permanent: [],
  isEnding: (event) => isOneOf(event.name, ...endingEvents) || diskLossBy(event) !== null,
  of(load) {
    // Database servers have rules of their own.
    if (load.setup.engine !== undefined) return (claim) => judgeMeshClaim(load, claim);
    const risks = findRisks(load);
    return (claim) => rules[claim](risks);
  },
};
