import type { ClusterSetup, Happening } from '../../../history/setup.ts';
import type { ClaimName } from '../../checkers.ts';
import { allowed, promised, type ModePromises, type Promised } from '../promise.ts';
import { isOneOf } from '../../../../replication/events/event.ts';
import { canEndPromises, endedPromisesOf, type EndedPromises } from './ended-promises.ts';
import { FailoverCourse } from './failover-course.ts';

/** The facts that promises of single-leader replication depend on. */
interface Facts extends EndedPromises {
  readonly shards: number;
  /** Why the cluster behaved like a single copy of the data; null if it did not have to. */
  readonly oneCopy: string | null;
  /** Why nodes may keep different logs for ever; null if they may not. */
  readonly apart: string | null;
  /** Why a read may show an earlier state. */
  readonly behind: string;
  /** Sessions read what they wrote. */
  readonly seesOwn: boolean;
  /** Sessions read nothing older than they read before. */
  readonly neverBack: boolean;
}

function factsOf(
  { read, shards, guarantees, writers }: ClusterSetup,
  nodes: readonly string[],
  course: EndedPromises,
  failovers: FailoverCourse,
): Facts {
  const { moved, replaced, lost } = course;
  const isNode = nodes.includes(read);
  const asksLeader = read === 'leader' || read === '@leader';
  const meetsLeader =
    (nodes.length === 1 && !failovers.haveMembersChanged) || writers.every(([leader]) => leader === read);
  // Reads at a chosen node skip the read level, so they do not get its promises.
  const skipsLevel = !asksLeader && !failovers.wasAlways('readLevel', 'local');
  const readsLeader = asksLeader || (meetsLeader && !skipsLevel);
  const isEverywhere = course.isEverywhere && replaced === null;
  return {
    ...course,
    isEverywhere,
    shards,
    oneCopy: readsLeader && lost === null ? explainOneCopy(moved, failovers) : null,
    apart: course.discarded === null ? null : explainApart(failovers),
    behind: readsLeader
      ? `${moved}, and a client may read at the old leader until it hears of that`
      : `reads go to ${isNode ? read : (readPolicyWords[read] ?? read)}, and ${skipsLevel ? 'such reads skip --read-level' : 'a follower may be behind'}`,
    seesOwn: isEverywhere || guarantees.includes('read-your-writes'),
    neverBack: (isNode && replaced === null) || guarantees.includes('monotonic-reads'),
  };
}

function explainOneCopy(moved: string | null, failovers: FailoverCourse): string | null {
  if (moved === null) return 'one leader served all reads and writes';
  return failovers.isSafeByVotes && failovers.wasAlways('readLevel', 'barrier')
    ? 'each leader had all acknowledged writes, and a majority confirmed it for each read'
    : null;
}

function explainApart(failovers: FailoverCourse): string | null {
  if (!failovers.wasAlways('fencing', 'on')) return 'with --fencing off, a replaced leader goes on leading';
  return failovers.wasAlways('rejoin', 'discard', 'keep')
    ? null
    : 'with --rejoin refuse, a node keeps the writes that the leader lacks';
}

type Rule = (facts: Facts) => Promised;

/**
 * The rule for a claim about reads. Reads of a single copy are linearizable, which implies every such claim.
 * `elsewhere`: the rule for reads that may show an earlier state.
 */
function ofReads(elsewhere: Rule): Rule {
  return (facts) => {
    if (facts.oneCopy !== null) return promised(facts.oneCopy);
    return facts.discarded === null ? elsewhere(facts) : allowed(facts.discarded);
  };
}

const onlyAtOneLeader = ofReads(({ behind }) => allowed(behind));

const ofCommits = ofReads(() => promised('every node applies writes in the order of the log'));

const ofLogOrder = ofReads(({ replaced, shards }) => {
  if (replaced !== null) return allowed(replaced);
  return shards === 1
    ? promised('every node applies writes in the order of the log')
    : allowed('each shard has a log of its own, and a node may have more of one than of another');
});

const ofCauses = ofReads(({ shards, seesOwn, neverBack, behind }) =>
  shards === 1 && seesOwn && neverBack
    ? promised('sessions see what they wrote and read, in the order of one log')
    : allowed(behind),
);

const keepsWrites: Rule = ({ lost }) =>
  lost === null ? promised('nothing happened that loses acknowledged writes') : allowed(lost);

/**
 * The leader puts all writes into one order, and every node applies them in this order. Reads at followers may show an
 * earlier state, and sessions get the guarantees that they asked for.
 */
const rules: Readonly<Record<ClaimName, Rule>> = {
  linearizable: onlyAtOneLeader,
  sequential: onlyAtOneLeader,
  'causal-convergence': ofCauses,
  'causal-memory': ofCauses,
  causal: ofCauses,
  'strict-serializable': onlyAtOneLeader,
  serializable: ofCommits,
  'snapshot-isolation': ofCommits,
  'read-committed': ofCommits,
  'read-your-writes': ofReads(({ seesOwn, behind }) =>
    seesOwn ? promised('sessions see their own writes') : allowed(behind),
  ),
  'monotonic-reads': ofReads(({ neverBack, behind }) =>
    neverBack ? promised('sessions never read anything older than before') : allowed(behind),
  ),
  'monotonic-writes': ofLogOrder,
  'writes-follow-reads': ofLogOrder,
  'consistent-prefix': ofLogOrder,
  'lost-writes': keepsWrites,
  'lost-updates': (facts) => {
    const kept = keepsWrites(facts);
    return kept.state === 'allowed' || facts.oneCopy !== null ? kept : { ...kept, inTheEnd: true };
  },
  convergence: ({ apart }) =>
    apart === null ? promised('every follower ends with the log of the leader') : allowed(apart),
  staleness: ofReads(({ isEverywhere, behind }) =>
    isEverywhere ? promised('every follower applies a write before it is acknowledged') : allowed(behind),
  ),
};

const readPolicyWords: Readonly<Record<string, string>> = {
  any: 'any node',
  follower: 'followers',
  nearest: 'the nearest node',
  sticky: 'one node for each user',
};

/** The promises of single-leader replication. */
export const singleLeaderPromises: ModePromises = {
  permanent: ['convergence'],
  isEnding: canEndPromises,
  of(load) {
    const doubt = doubtEnginePromises(load.setup, load.happened);
    if (doubt !== null) return () => ({ state: 'unknown', why: doubt });
    // The options of a real engine have other values than those of the built-in nodes, so no promise rests on them.
    const { setup, nodes, happened } =
      load.setup.engine === undefined
        ? load
        : { ...load, setup: { ...load.setup, options: {} }, happened: [] };
    const failovers = new FailoverCourse(setup, nodes, happened);
    const facts = factsOf(setup, nodes, endedPromisesOf(setup, nodes, happened, failovers), failovers);
    return (claim) => rules[claim](facts);
  },
};

/**
 * The rules of the built-in nodes say nothing about the failovers and restarts of a real engine. The result
 * says why its promises are not known; null: the same node took all writes, and the rules for that case hold.
 */
function doubtEnginePromises(
  { engine, writers, down }: ClusterSetup,
  happened: readonly Happening[],
): string | null {
  if (engine === undefined) return null;
  const event = happened.find(({ name }) => !isOneOf(name, 'set'));
  if (event !== undefined)
    return `replab does not know what ${engine} promises after the event ${event.name}`;
  return writers[0]?.length === 1 && down.length === 0
    ? null
    : `replab knows the promises of ${engine} only while all nodes run and one of them takes writes`;
}
