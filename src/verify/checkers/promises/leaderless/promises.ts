/**
 * Says which claims a leaderless cluster has promised to a load, by the rules of `src/replication/leaderless/`. With n =
 * 3 and w = r = 2, each read meets each write, so `staleness` is promised. If a node then loses its disk, a write may
 * have only one copy left, and a violation is allowed. If settings change during a load, the weakest ones count.
 *
 * No claim about one order of writes is ever promised: while a write is under way, one read can show it, and a later one
 * not.
 */
import { diskLossBy } from '../../../../replication/events/disk-loss.ts';
import {
  leaderlessSettings,
  quorumsOverlap,
  type LeaderlessSettings,
} from '../../../../replication/leaderless/settings.ts';
import { versionRules } from '../../../../replication/leaderless/version-rules.ts';
import { finalRepair } from '../../../history/replica-facts.ts';
import type { ClaimName } from '../../checkers.ts';
import { isRunningAfter } from '../../node-events.ts';
import {
  allowed,
  promised,
  findReason,
  type ModePromises,
  type Promised,
  type RecordedLoad,
} from '../promise.ts';
import { peekFields, isOneOf, type EventName } from '../../../../replication/events/event.ts';

/** The facts that the promises depend on. A text is a clause that says why there is no promise; null: there is one. */
interface Facts {
  readonly settings: LeaderlessSettings;
  /** A read may miss an acknowledged write. */
  readonly mayMiss: string | null;
  /** A read may miss what an earlier read showed. */
  readonly mayForget: string | null;
  /** An acknowledged write may be gone. */
  readonly mayLose: string | null;
  /** The guarantees that sessions asked for, and that reads follow. */
  readonly guarantees: readonly string[];
  /** A complete repair came before the final reads (`load --repair`). */
  readonly isRepaired: boolean;
}

/** The nodes whose disks lost writes, and those that did not run in the end. */
interface NodeLosses {
  readonly lostDisks: ReadonlySet<string>;
  readonly down: ReadonlySet<string>;
  readonly wasReset: boolean;
}

function findNodeLosses({ setup, happened }: RecordedLoad): NodeLosses {
  const down = new Set(setup.down);
  const lostDisks = new Set<string>();
  for (const event of happened) {
    const { name, node } = event;
    if (node === null) continue;
    if (diskLossBy(event) !== null || peekFields(event, 'node-removed')?.forced === true) lostDisks.add(node);
    const runs = isRunningAfter(name);
    if (runs === false) down.add(node);
    if (runs === true || isOneOf(name, 'node-removed')) down.delete(node);
  }
  return { lostDisks, down, wasReset: happened.some(({ name }) => isOneOf(name, 'reset')) };
}

/** The settings at the start, and after each change. */
function listSettings({ setup, nodes, happened }: RecordedLoad): readonly LeaderlessSettings[] {
  const options: Record<string, string> = {};
  return [
    setup.options,
    ...happened.flatMap(({ name, fields }) => (isOneOf(name, 'set') ? [fields] : [])),
  ].map((changes) => {
    for (const [name, value] of Object.entries(changes)) if (typeof value === 'string') options[name] = value;
    return leaderlessSettings(options, nodes);
  });
}

const belowQuorum = 'a server that misses its quorum answers a read all the same, with the data that it has';

/** A write under any of the settings can meet a read under any other, so the weakest ones count. */
function factsOf(load: RecordedLoad): Facts {
  const { setup, nodes, model, happened } = load;
  const hasHappened = (name: EventName): boolean => happened.some((event) => event.name === name);
  const all = listSettings(load);
  const settings = {
    ...all[0]!,
    w: Math.min(...all.map(({ w }) => w)),
    r: Math.min(...all.map(({ r }) => r)),
  };

  const { n, w, r, versions } = settings;
  const { lostDisks, down, wasReset } = findNodeLosses(load);
  const hasLostDisks = lostDisks.size > 0;
  const lostDisksReason = `the disk of ${[...lostDisks].join(' and ')} lost writes`;
  const hasFallbackNodes = nodes.length > n || hasHappened('node-added');
  const writesSloppily = hasFallbackNodes && all.some(({ sloppy }) => sloppy);
  const readsSloppily = hasFallbackNodes && all.some(({ sloppyReads }) => sloppyReads);
  const sloppy = 'a sloppy quorum can consist of nodes that the next read does not ask';

  // The version rules `lww`, `single` and `vectors` can lose competing writes. But each element of a set is a key of its
  // own that is written once, so no write competes with another.
  const breaksAll = findReason(
    [wasReset, 'the cluster began anew'],
    [model !== 'set', versionRules[versions].loses],
  );
  // A database server answers a read below its quorum. And the workload `set` reads with scans; with more than n nodes
  // it has only its final reads.
  const breaksReads = findReason(
    [true, breaksAll],
    [setup.engine !== undefined, belowQuorum],
    [model === 'set', 'a set is read with a scan, which shows what one node has'],
  );

  // A node that has lost its disk and is also down counts once, because it has only one copy of a write.
  const absent = new Set([...lostDisks, ...down]);
  const mayLackAllCopies = absent.size >= (writesSloppily ? 1 : w);
  // A value that a read has shown stays visible if reads ask all replicas, or repair them before they answer.
  const hasUnsafeLayoutChange = hasHappened('layout') && all.some(({ readRepair }) => readRepair !== 'sync');
  const staysShown = (r === n || repairsBeforeReply(all)) && !hasUnsafeLayoutChange;
  return {
    settings,
    guarantees: breaksReads === null ? setup.guarantees : [],
    isRepaired: happened.some(({ name }) => name === finalRepair.name) && !wasReset,
    mayMiss: findReason(
      [true, breaksReads],
      [!doQuorumsOverlap(all), `r + w is ${r + w}, so a read can miss all replicas that have a write`],
      [writesSloppily || readsSloppily, sloppy],
      // Each replica that has lost its disk counts as one less.
      [hasLostDisks && r + w - lostDisks.size <= n, lostDisksReason],
    ),
    mayForget: findReason(
      [true, breaksReads],
      [!staysShown, 'a read can show a write that has not reached w replicas, and the next read misses it'],
      [readsSloppily, sloppy],
      [hasLostDisks, lostDisksReason],
    ),
    mayLose: findReason(
      [true, breaksAll],
      // A node that is down may have the only copy that the lost disks left.
      [hasLostDisks && mayLackAllCopies, lostDisksReason],
      [
        writesSloppily && hasHappened('hints-expired'),
        'hints have expired, and a sloppy write may have been in hints alone',
      ],
      // The final reads go by the newest settings.
      [
        all.length > 1 && mayLackAllCopies,
        'under earlier settings, a node that is down may have got the only copy of a write',
      ],
    ),
  };
}

/** Whether r + w > n, or `each-quorum` meets a regional level, for the writes and reads of any two settings. */
function doQuorumsOverlap(all: readonly LeaderlessSettings[]): boolean {
  return all.every((ofWrite) =>
    all.every(({ r, readLevel }) => quorumsOverlap({ ...ofWrite, r, readLevel })),
  );
}

/** Whether all reads had `--read-repair sync`, and one read level that is not limited to a region. */
function repairsBeforeReply(all: readonly LeaderlessSettings[]): boolean {
  return all.every(
    ({ readRepair, readLevel }) =>
      readRepair === 'sync' && readLevel === all[0]!.readLevel && readLevel !== 'local-quorum',
  );
}

type Rule = (facts: Facts) => Promised;

const noOrder: Rule = ({ mayMiss }) =>
  allowed(mayMiss ?? 'the replicas of a key do not agree on one order of its writes');

const noOrderOfKeys: Rule = () =>
  allowed('each key has replicas of its own, and there is no order across keys');

const noTransactions: Rule = () => allowed('there are no transactions');

const showsWrites: Rule = ({ mayMiss, settings: { n, w, r } }) =>
  mayMiss === null
    ? promised(
        r + w > n
          ? `r + w is more than n (${r} + ${w} > ${n})`
          : 'reads and writes have a majority in a common region',
      )
    : allowed(mayMiss);

/**
 * With `--guarantee`, a session compares each reply with what it has seen, and asks all replicas if the reply lacks some
 * of that.
 */
function ofSession(guarantee: ClaimName, otherwise: Rule): Rule {
  return (facts) =>
    facts.guarantees.includes(guarantee)
      ? promised('sessions accept no answer that lacks what they have seen')
      : otherwise(facts);
}

const rules: Readonly<Record<ClaimName, Rule>> = {
  linearizable: noOrder,
  sequential: noOrder,
  'causal-convergence': noOrderOfKeys,
  'causal-memory': noOrderOfKeys,
  causal: noOrderOfKeys,
  'strict-serializable': noTransactions,
  serializable: noTransactions,
  'snapshot-isolation': noTransactions,
  'read-committed': noTransactions,
  'read-your-writes': ofSession('read-your-writes', showsWrites),
  'monotonic-reads': ofSession('monotonic-reads', ({ mayForget }) =>
    mayForget === null
      ? promised('what a read has shown is on so many replicas that every later read meets one of them')
      : allowed(mayForget),
  ),
  'monotonic-writes': noOrderOfKeys,
  'writes-follow-reads': noOrderOfKeys,
  'consistent-prefix': noOrderOfKeys,
  'lost-writes': ({ mayLose, settings: { w } }) =>
    mayLose === null
      ? promised(`an acknowledged write is on ${w} disks until a client that has seen it replaces it`)
      : allowed(mayLose),
  'lost-updates': () => allowed('no operation reads a key and changes it in one step'),
  convergence: ({ isRepaired }) =>
    isRepaired
      ? promised('a repair compared all replicas after the last write')
      : allowed('no complete repair followed the last write (load --repair)'),
  staleness: showsWrites,
};

export const leaderlessPromises: ModePromises = {
  permanent: [],
  isEnding: (event) =>
    isOneOf(event.name, 'reset', 'set', 'hints-expired', 'node-added', 'node-removed', 'layout') ||
    isRunningAfter(event.name) !== null ||
    diskLossBy(event) !== null,
  of(load) {
    const facts = factsOf(load);
    return (claim) => rules[claim](facts);
  },
};
