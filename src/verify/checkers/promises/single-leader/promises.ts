/**
 * Says which claims a single-leader cluster has promised to a load. The leader puts all writes into one order, and
 * every node applies them in that order. The rest depends on where reads went, and on what happened to the leader:
 *
 *     all reads at the one leader                      every claim
 *     reads at followers                               `consistent-prefix`, but not `read-your-writes`
 *     the same with `--guarantee read-your-writes`     both
 *     a leader was replaced without handing over       claims about reads need quorum failover, `--read-level barrier`
 */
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
  readonly whyOneCopy: string | null;
  /** Why nodes may keep different logs for ever; null if they may not. */
  readonly whyDiverging: string | null;
  /** Why a read may show an earlier state. */
  readonly whyStale: string;
  readonly readsOwnWrites: boolean;
  readonly readsMonotonically: boolean;
}

function factsOf(
  { read, shards, guarantees, writers }: ClusterSetup,
  nodes: readonly string[],
  ended: EndedPromises,
  failovers: FailoverCourse,
): Facts {
  const { moved, replaced, lost } = ended;
  const readsOneNode = nodes.includes(read);
  const asksLeader = read === 'leader' || read === '@leader';
  const meetsLeader =
    (nodes.length === 1 && !failovers.haveMembersChanged) || writers.every(([leader]) => leader === read);
  // Reads at a node that `--read` chooses skip the read level, so they never get its promises.
  const skipsLevel = !asksLeader && !failovers.wasAlways('readLevel', 'local');
  const readsLeader = asksLeader || (meetsLeader && !skipsLevel);

  // With `--sync all --ack applied`, every follower has a write before it is acknowledged.
  const isEverywhere = ended.isEverywhere && replaced === null;
  return {
    ...ended,
    isEverywhere,
    shards,
    whyOneCopy: readsLeader && lost === null ? explainOneCopy(moved, failovers) : null,
    whyDiverging:
      ended.discarded === null && !ended.hasKeptOut
        ? null
        : explainDivergence(failovers, ended.discarded !== null),
    whyStale: readsLeader
      ? `${moved}, and a client may read at the old leader until it hears of that`
      : `reads go to ${readsOneNode ? read : (readPolicyWords[read] ?? read)}, and ${skipsLevel ? 'such reads skip --read-level' : 'a follower may be behind'}`,
    readsOwnWrites: isEverywhere || guarantees.includes('read-your-writes'),
    readsMonotonically: (readsOneNode && replaced === null) || guarantees.includes('monotonic-reads'),
  };
}

/**
 * Why reads at the leader behave like those of a single copy, or null. Once the leader has changed, a client may still
 * read at the old one. The read level `barrier` rules that out: a majority confirms the leader for each read.
 */
function explainOneCopy(moved: string | null, failovers: FailoverCourse): string | null {
  if (moved === null) return 'one leader served all reads and writes';
  return failovers.isSafeByVotes && failovers.wasAlways('readLevel', 'barrier')
    ? 'each leader had all acknowledged writes, and a majority confirmed it for each read'
    : null;
}

function explainDivergence(failovers: FailoverCourse, mayHaveForked: boolean): string | null {
  if (mayHaveForked && !failovers.wasAlways('fencing', 'on'))
    return 'with --fencing off, a replaced leader goes on leading';
  return failovers.wasAlways('rejoin', 'discard', 'keep')
    ? null
    : 'with --rejoin refuse, a node that cannot continue its log stays out';
}

type Rule = (facts: Facts) => Promised;

/**
 * The rule for a claim about reads. Reads of a single copy are linearizable, which implies every such claim.
 * `elsewhere`: the rule for reads that may show an earlier state.
 */
function ofReads(elsewhere: Rule): Rule {
  return (facts) => {
    if (facts.whyOneCopy !== null) return promised(facts.whyOneCopy);
    return facts.discarded === null ? elsewhere(facts) : allowed(facts.discarded);
  };
}

const onlyAtOneLeader = ofReads(({ whyStale }) => allowed(whyStale));

/** The isolation levels that ignore real time hold at every node, however far it lags. */
const ofCommits = ofReads(() => promised('every node applies writes in the order of the log'));

/** The claims about the order of writes need one log, and no node that restarted with another disk. */
const ofLogOrder = ofReads(({ replaced, shards }) => {
  if (replaced !== null) return allowed(replaced);
  return shards === 1
    ? promised('every node applies writes in the order of the log')
    : allowed('each shard has a log of its own, and a node may have more of one than of another');
});

/** The causal claims need one log, and sessions that have both read-your-writes and monotonic reads. */
const ofCauses = ofReads(({ shards, readsOwnWrites, readsMonotonically, whyStale }) =>
  shards === 1 && readsOwnWrites && readsMonotonically
    ? promised('sessions see what they wrote and read, in the order of one log')
    : allowed(whyStale),
);

const keepsWrites: Rule = ({ lost }) =>
  lost === null ? promised('nothing happened that loses acknowledged writes') : allowed(lost);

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
  'read-your-writes': ofReads(({ readsOwnWrites, whyStale }) =>
    readsOwnWrites ? promised('sessions see their own writes') : allowed(whyStale),
  ),
  'monotonic-reads': ofReads(({ readsMonotonically, whyStale }) =>
    readsMonotonically ? promised('sessions never read anything older than before') : allowed(whyStale),
  ),
  'monotonic-writes': ofLogOrder,
  'writes-follow-reads': ofLogOrder,
  'consistent-prefix': ofLogOrder,
  'lost-writes': keepsWrites,
  'lost-updates': (facts) => {
    const promise = keepsWrites(facts);
    // Reads at followers may lag, so only the final reads have to show all updates.
    return promise.state === 'allowed' || facts.whyOneCopy !== null
      ? promise
      : { ...promise, inTheEnd: true };
  },
  convergence: ({ whyDiverging }) =>
    whyDiverging === null
      ? promised('every follower ends with the log of the leader')
      : allowed(whyDiverging),
  staleness: ofReads(({ isEverywhere, whyStale }) =>
    isEverywhere ? promised('every follower applies a write before it is acknowledged') : allowed(whyStale),
  ),
};

const readPolicyWords: Readonly<Record<string, string>> = {
  any: 'any node',
  follower: 'followers',
  nearest: 'the nearest node',
  sticky: 'one node for each user',
};

export const singleLeaderPromises: ModePromises = {
  permanent: ['convergence'],
  isEnding: canEndPromises,
  of(load) {
    const whyUnknown = explainUnknownPromises(load.setup, load.happened);
    if (whyUnknown !== null) return () => ({ state: 'unknown', why: whyUnknown });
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
function explainUnknownPromises(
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
