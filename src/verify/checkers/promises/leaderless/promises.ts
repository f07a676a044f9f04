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
  readonly misses: string | null;
  /** A read may miss what an earlier read showed. */
  readonly forgets: string | null;
  /** An acknowledged write may be gone. */
  readonly loses: string | null;
  /** The guarantees that sessions asked for, and that reads follow. */
  readonly guarantees: readonly string[];
  readonly isRepaired: boolean;
}

/** The nodes whose disks lost writes, and those that did not run in the end. */
interface Course {
  readonly lostDisks: ReadonlySet<string>;
  readonly down: ReadonlySet<string>;
  readonly wasReset: boolean;
}

function courseOf({ setup, happened }: RecordedLoad): Course {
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
  const hasHappened = (name: EventName): boolean => happened.some((one) => one.name === name);
  const all = listSettings(load);
  const settings = {
    ...all[0]!,
    w: Math.min(...all.map(({ w }) => w)),
    r: Math.min(...all.map(({ r }) => r)),
  };
  const { n, w, r, versions } = settings;
  const { lostDisks, down, wasReset } = courseOf(load);
  const hasLost = lostDisks.size > 0;
  const lost = `the disk of ${[...lostDisks].join(' and ')} lost writes`;
  const hasStandIns = nodes.length > n || hasHappened('node-added');
  const writesSloppily = hasStandIns && all.some(({ sloppy }) => sloppy);
  const readsSloppily = hasStandIns && all.some(({ sloppyReads }) => sloppyReads);
  const sloppy = 'a sloppy quorum can consist of nodes that the next read does not ask';
  // Each element of a set is a key of its own that is written once, so no write competes with another.
  const ofAll = findReason(
    [wasReset, 'the cluster began anew'],
    [model !== 'set', versionRules[versions].loses],
  );
  const ofReads = findReason(
    [true, ofAll],
    [setup.engine !== undefined, belowQuorum],
    [model === 'set', 'a set is read with a scan, which shows what one node has'],
  );
  const overlaps = all.every((a) =>
    all.every((b) => quorumsOverlap({ ...a, r: b.r, readLevel: b.readLevel })),
  );
  const staysShown =
    r === n ||
    all.every(
      (one) =>
        one.readRepair === 'sync' && one.readLevel === settings.readLevel && one.readLevel !== 'local-quorum',
    );
  // A node can be both, and has one copy of a write all the same.
  const absent = new Set([...lostDisks, ...down]);
  const hasLastCopy = absent.size >= (writesSloppily ? 1 : w);
  return {
    settings,
    guarantees: ofReads === null ? setup.guarantees : [],
    isRepaired: happened.some(({ name }) => name === finalRepair.name) && !wasReset,
    misses: findReason(
      [true, ofReads],
      [!overlaps, `r + w is ${r + w}, so a read can miss all replicas that have a write`],
      [writesSloppily || readsSloppily, sloppy],
      [hasLost && r + w - lostDisks.size <= n, lost],
    ),
    forgets: findReason(
      [true, ofReads],
      [
        !staysShown || (hasHappened('layout') && all.some(({ readRepair }) => readRepair !== 'sync')),
        'a read can show a write that has not reached w replicas, and the next read misses it',
      ],
      [readsSloppily, sloppy],
      [hasLost, lost],
    ),
    loses: findReason(
      [true, ofAll],
      // A node that is down may have the only copy that the lost disks left.
      [hasLost && hasLastCopy, lost],
      [
        writesSloppily && hasHappened('hints-expired'),
        'hints have expired, and a sloppy write may have been in hints alone',
      ],
      // The final reads go by the newest settings.
      [
        all.length > 1 && hasLastCopy,
        'under earlier settings, a node that is down may have got the only copy of a write',
      ],
    ),
  };
}

type Rule = (facts: Facts) => Promised;

const noOrder: Rule = ({ misses }) =>
  allowed(misses ?? 'the replicas of a key do not agree on one order of its writes');

const noOrderOfKeys: Rule = () =>
  allowed('each key has replicas of its own, and there is no order across keys');

const noTransactions: Rule = () => allowed('there are no transactions');

const showsWrites: Rule = ({ misses, settings: { n, w, r } }) =>
  misses === null
    ? promised(
        r + w > n
          ? `r + w is more than n (${r} + ${w} > ${n})`
          : 'reads and writes have a majority in a common region',
      )
    : allowed(misses);

/** A session compares each answer with what it has seen, and asks all replicas if the answer lacks some of that. */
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
  'monotonic-reads': ofSession('monotonic-reads', ({ forgets }) =>
    forgets === null
      ? promised('what a read has shown is on so many replicas that every later read meets one of them')
      : allowed(forgets),
  ),
  'monotonic-writes': noOrderOfKeys,
  'writes-follow-reads': noOrderOfKeys,
  'consistent-prefix': noOrderOfKeys,
  'lost-writes': ({ loses, settings: { w } }) =>
    loses === null
      ? promised(`an acknowledged write is on ${w} disks until a client that has seen it replaces it`)
      : allowed(loses),
  'lost-updates': () => allowed('no operation reads a key and changes it in one step'),
  convergence: ({ isRepaired }) =>
    isRepaired
      ? promised('a repair compared all replicas after the last write')
      : allowed('no complete repair followed the last write (load --repair)'),
  staleness: showsWrites,
};

/** The promises of leaderless replication. They follow from n, w and r, and from the disks that were lost. */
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
