/**
 * Compares the data of a program's run with a fault (a trap) with those of two *clean* runs, for a sweep. What differs
 * between the clean runs, such as ids and times, is masked. The remaining differences get a verdict:
 *
 *     clean runs           run with a trap                                 verdict
 *     orders has 1 row     1 row, with another id and time                 `equal`
 *     orders has 1 row     2 rows, and the INSERT has committed twice      `twice`
 *     orders has 1 row     no row, and the INSERT has not committed        `absent`
 */
import { escapeControls } from '../../../../lib/controls.ts';
import { compareText } from '../../../../lib/text.ts';
import type { CommitList, TrapEffect } from '../../../../model/commit.ts';
import { allDataName, type DataChoice, type Dataset } from '../../../../model/dataset.ts';
import { CacheKeys } from './cache-keys.ts';
import {
  alternateTables,
  describeChange,
  describeDifference,
  listDifferences,
  nameLocation,
  type DataDifference,
  type FieldChange,
} from './differences.ts';
import {
  CleanChanges,
  locateLack,
  locateRepeats,
  weighCommits,
  type CommitEvidence,
  type WriteDirection,
} from './direction.ts';
import { listFleetingExcess } from './fleeting-counters.ts';
import { IgnoreList } from './ignore-list.ts';
import { cancelEqual, DataItems, type DataItem } from './items.ts';
import { DataMasks, expiresSoon, leftOutReasons, type LeftOutReason, type MaskedItem } from './masks.ts';
import { RandomValues, type RandomField } from './random-values.ts';
import { isJobRetryRecord } from './job-records.ts';
import { isRetryCount, mayRetryStamp } from './recovery.ts';
import { MaskedChecks } from './masked-checks.ts';
import type { RepeatedStep } from './repeated-steps.ts';
import { findNewIds } from './sequences.ts';
import { ValueLinks, type SplitValue } from './split-values.ts';
import { timeMark } from './text-mask.ts';

export interface Comparison {
  /** `differs`: the evidence shows neither more nor fewer writes. `unknown`: replab could not read all data. */
  readonly verdict: 'equal' | 'twice' | 'absent' | 'differs' | 'unknown';
  /** Sentences without control characters, the best evidence first. */
  readonly differences: readonly string[];
  /** The number of differences, including those without a sentence. */
  readonly count: number;
  /** Where they are, as names for `ignore`. */
  readonly places?: readonly string[];
  /** Only values that may be random differ. */
  readonly needsStrict?: true;
  /** With `twice`: a number has moved one step too far, although no commit seems repeated. */
  readonly hasRepeatedStep?: true;
}

export interface ComparedCommits extends CommitList {
  /** The repeated commits only assign values, so another value in a random field proves no double write. */
  readonly onlyOverwrites?: boolean;
  readonly repeatedSteps?: readonly RepeatedStep[];
}

export interface LeftOut {
  readonly name: string;
  readonly reason: LeftOutReason;
}

interface CleanData {
  /** The data from before a run. */
  readonly start: Dataset;
  /** The data that each clean run has left. */
  readonly ends: readonly [Dataset, Dataset];
  /** The commits of each clean run. */
  readonly commits?: readonly CommitList[];
  /** The patterns of `--ignore`, and of `--cache`. */
  readonly ignore: readonly string[];
  readonly cache?: readonly string[] | undefined;
  /** For a comparison in the middle of a run, before a fixture erases data: the only tables and keys to compare. */
  readonly only?: DataChoice;
}

const maxSentences = 20;
const maxNames = 8;

/**
 * The data that two runs without a fault have left, as the measure for other runs of the same program. Throughout,
 * `found` is from the run with the trap, and `expected` from the first clean run.
 */
export class CleanRuns {
  /** The reasons why `equal` may hide a difference, as sentences. */
  readonly doubts: readonly string[];
  /** The clean run changes nothing that a comparison sees. */
  readonly isBlind: boolean;
  readonly randomValues: RandomValues;
  /** The fields whose values no comparison can predict, including written keys that may expire before it. */
  readonly randomFields: readonly RandomField[];
  readonly #start: Dataset;
  readonly #ends: CleanData['ends'];
  readonly #end: DataItems;
  readonly #isBeforeErasure: boolean;
  readonly #commits: readonly CommitList[];
  readonly #ignore: IgnoreList;
  readonly #cache: CacheKeys;
  readonly #masks: DataMasks;
  readonly #changes: CleanChanges;
  readonly #maskedChecks: MaskedChecks;
  /** The tables and keys that replab could not read at the start, or after a clean run. */
  readonly #unread: Dataset['unread'];
  readonly #unreadNames: ReadonlySet<string>;
  #links: ValueLinks | undefined;

  constructor({ start, ends, commits = [], ignore, cache, only }: CleanData) {
    this.#start = start;
    this.#ends = ends;
    this.#isBeforeErasure = only !== undefined;
    this.#commits = commits;
    this.#ignore = new IgnoreList(ignore, only);
    this.#cache = new CacheKeys(cache);
    const unread = [start, ...ends].flatMap((data) => data.unread);
    this.#unread = unread;
    this.#unreadNames = new Set(unread.map(({ name }) => name));

    const before = this.#list(start);
    this.#end = this.#list(ends[0]);
    const cleanItems = [this.#end, this.#list(ends[1])] as const;
    this.#masks = new DataMasks(before, cleanItems, this.#ignore, this.#cache);
    this.#maskedChecks = new MaskedChecks(before, cleanItems, this.#masks, this.#ignore, this.#cache);

    const ids = findNewIds(start, ...ends).all;
    const [removed, written] = before.contrast(this.#end);
    this.randomValues = new RandomValues(this.#masks.maskUnequal(cleanItems[0].contrast(cleanItems[1]), ids));
    this.randomFields = [...this.randomValues.fields, ...this.#listExpiringKeys(written, ids)];

    const changes = this.#masks.subtract([removed, written]);
    this.#changes = new CleanChanges(changes);

    // Beside a run whose data are unread, the size of every table would seem to differ.
    const unsteady = unread.some(isAllData) ? [] : [...this.#masks.unsteady];
    this.doubts = [...this.#describeUnread(unread), ...unsteady.map(describeUnsteady)];
    this.isBlind = this.doubts.length === 0 && changes.flat().length === 0;
  }

  /** The names that comparisons do not look at, each with its reason. A comparison may add to them. */
  get leftOut(): readonly LeftOut[] {
    if (this.#unread.some(isAllData)) return [];
    return [
      ...Array.from(this.#masks.leftOut, ([name, reason]) => ({ name, reason })),
      ...this.#ignore.listMatched().map((name) => ({ name, reason: 'ignored' as const })),
    ].toSorted((a, b) => compareText(a.name, b.name));
  }

  /** A sentence for each name of `ignore` that no dataset so far has. */
  listUnmatched(): readonly string[] {
    return this.#ignore.describeUnmatched();
  }

  /** Whether a run has left the data exactly as they were `before`, apart from the ignored ones. */
  isUntouched(data: Dataset, before: Dataset = this.#start): boolean {
    const sides = cancelEqual(this.#list(data).contrast(this.#list(before)), ({ text }) => text);
    return (
      data.unread.length === 0 &&
      sides.flat().every(({ owner, kind }) => this.#ignore.covers(owner, kind === 'row'))
    );
  }

  /** Whether the runs write so many linked values that `findSplit` has left some out. */
  get skipsLinks(): boolean {
    return this.#links?.isComplete === false;
  }

  /**
   * Looks for a random value that two columns share in the clean runs, but not in `data`. `compare` cannot see that.
   * With `isWanted`, one of the two columns must be in a table or key that it accepts.
   */
  findSplit(data: Dataset, isWanted?: (owner: string) => boolean): SplitValue | undefined {
    const listWritten = (end: Dataset): readonly MaskedItem[] => {
      const [written] = cancelEqual(this.#list(end).contrast(this.#list(this.#start)), ({ text }) => text);
      return this.#masks.maskUnequal([written, []])[0];
    };
    const [first, second] = this.#ends;
    this.#links ??= new ValueLinks([listWritten(first), listWritten(second)], this.#start.readAtMs);
    return this.#links.findSplit(listWritten(data), isWanted);
  }

  /**
   * Judges the `data` that a run with a trap has left. `effect`: what the trap did, such as `lose-reply`. `tookMs`: the
   * time from the start of the program until its data were read.
   */
  compare(data: Dataset, effect: TrapEffect, commits?: ComparedCommits, tookMs = 0): Comparison {
    const unknown = this.#reportUnread([
      ...this.#unread.filter(isAllData),
      ...data.unread.filter(({ name }) => !this.#unreadNames.has(name)),
    ]);
    if (unknown !== null) return unknown;

    // Has the run written more or less (`lean`)? The counts of its commits tell: `counted` is null if they are as in
    // the clean runs, and undefined if they tell nothing. In that case the trap's effect suggests the direction.
    const items = this.#list(data);
    const counted = commits && weighCommits(this.#commits, commits);
    const likely = effect === 'lose-request' ? 'less' : 'more';
    const lean = counted === undefined ? likely : counted;

    const differences = this.#findDifferences(items, counted === 'less', tookMs).filter(
      (difference) => lean === 'less' || !isTimeOfRetry(difference, this.#maskedChecks.writtenFields),
    );
    const highCounters = (lean === 'more' ? listFleetingExcess(this.#ends, data) : []).filter(
      ({ name }) => !this.#ignore.covers(name, false),
    );
    const count = differences.length + highCounters.length;

    const evidence: CommitEvidence = {
      lean,
      isSure: counted !== undefined,
      isNewFill: this.#cache.locateNewFill(this.#commits[0], commits),
      mayLack: locateLack(this.#commits[0], commits, this.#end.data),
      mayRepeat: locateRepeats(this.#commits[0], commits, this.#end.data),
    };
    const canProve = counted === 'less' || (counted === 'more' && commits?.onlyOverwrites !== true);
    const random = this.#compareRandom(items, { ...evidence, isSure: canProve });
    if (count === 0)
      return (
        this.#compareHidden(items, counted) ??
        this.#reportUnread(this.#unread) ??
        random ?? { verdict: 'equal', differences: [], count: 0 }
      );

    // The differences give a direction only if some point one way, and none the other way.
    const byDirection = this.#changes.weigh(differences, evidence);
    const hasMore = byDirection.has('more') || highCounters.length > 0;
    let direction: WriteDirection = null;
    if (hasMore !== byDirection.has('less')) direction = hasMore ? 'more' : 'less';
    const steps =
      direction === null ? this.#changes.listRepeatedSteps(differences, commits?.repeatedSteps ?? []) : [];
    if (steps.length > 0) direction = 'more';
    // A user may accept `differs` as harmless, so it must not hide a `twice` or `absent` in the random fields.
    if (direction === null && random !== null && random.verdict !== 'differs') return random;

    const bestFirst = alternateTables([
      ...new Set([...steps, ...(byDirection.get(direction) ?? []), ...differences]),
    ]);
    const sentences = [...highCounters.map(({ sentence }) => sentence), ...this.#describe(bestFirst, items)];
    const places = new Set([...highCounters.map(({ name }) => name), ...bestFirst.map(nameLocation)]);
    return {
      verdict: direction === null ? 'differs' : verdictOf(direction),
      differences: sentences.slice(0, maxSentences),
      count,
      ...(steps.length > 0 && { hasRepeatedStep: true }),
      places: [...places].slice(0, maxSentences),
    };
  }

  #describe(differences: readonly DataDifference[], run: DataItems): readonly string[] {
    const countPeers = (kind: 'row' | 'member', owner: string) =>
      [run.countOf(kind, this.#findPeers(owner)), this.#end.countOf(kind, this.#findPeers(owner))] as const;
    return differences.slice(0, maxSentences).map((difference) => describeDifference(difference, countPeers));
  }

  #listExpiringKeys(written: readonly DataItem[], ids: ReadonlySet<string>): readonly RandomField[] {
    return written
      .filter((item) => this.#masks.isFleeting(item, ids) && !this.#ignore.covers(item.owner, false))
      .map(({ owner }) => ({
        owner,
        name: this.#masks.maskOwner(owner).replaceAll(/\d+/g, '*'),
        field: '',
        isNumeric: false,
      }));
  }

  /**
   * For a run that is equal under the masks: checks the masked values too, unless its commits are as usual (`counted`
   * is null).
   */
  #compareHidden(run: DataItems, counted: WriteDirection | undefined): Comparison | null {
    const changes = counted === null ? [] : this.#maskedChecks.list(run, counted === 'less');
    if (changes.length === 0) return null;
    const isProven = counted !== undefined && changes.some(({ isProof }) => isProof);
    const shown = changes.slice(0, maxSentences);
    return {
      verdict: isProven ? verdictOf(counted) : 'differs',
      differences: shown.map(({ sentence }) => sentence),
      count: changes.length,
      places: shown.map(({ location }) => location),
    };
  }

  /**
   * Compares the fields that are random in some rows, in the rows on which the clean runs agree. A change is a finding
   * only if the commits explain it, and the field's random values are too long to agree by chance. Otherwise it gives
   * `differs`.
   */
  #compareRandom(run: DataItems, { lean, isSure, mayLack, mayRepeat }: CommitEvidence): Comparison | null {
    const { randomValues } = this;
    if (randomValues.fields.length === 0) return null;
    const { all: ids, shifted } = findNewIds(this.#start, this.#end.data, run.data);
    const [first, second] = this.#ends.map((end) =>
      this.#masks.maskUnequal(run.contrast(this.#list(end)), ids, this.#maskedChecks.spanUntil(run.data)),
    );

    const isExplained = (change: FieldChange): boolean =>
      lean !== null && (lean === 'more' ? mayRepeat : mayLack)(change);
    const cannotBeChance = ({ expected }: FieldChange): boolean =>
      randomValues.hasUniqueDraws(expected[0]!.name);
    const changes = randomValues
      .listChanges(first!, second!)
      // A table of names and values also holds ids, which a rollback shifts.
      .filter(({ found, expected }) => ![...found, ...expected].every(({ value }) => shifted.has(value)))
      .filter((change) => isExplained(change) || cannotBeChance(change));
    if (changes.length === 0) return null;

    const isProven = isSure && changes.some((change) => isExplained(change) && cannotBeChance(change));
    return {
      ...(isProven ? { verdict: verdictOf(lean) } : { verdict: 'differs', needsStrict: true }),
      differences: changes.slice(0, maxSentences).map(describeChange),
      count: changes.length,
      places: [...new Set(changes.map(nameLocation))].slice(0, maxSentences),
    };
  }

  #list(data: Dataset): DataItems {
    this.#ignore.noteNames(data);
    return new DataItems(data, this.#unreadNames);
  }

  #findDifferences(items: DataItems, lacksCommit: boolean, tookMs: number): readonly DataDifference[] {
    const { data } = items;
    const { all, shifted, counters } = findNewIds(this.#start, this.#end.data, data);
    // If a commit is missing, only the ids of sequences that went further than in the clean run are masked. Otherwise a
    // lost update from `step 1` to `step 2` could pass for two swapped ids.
    const ids = lacksCommit ? shifted : all;

    const skipped = new Map<string, LeftOutReason>(Array.from(counters, (name) => [name, 'sequence']));
    // A key from before the runs has the same expiry time in each, so it may expire in the middle of a sweep.
    for (const key of this.#start.keys)
      if (expiresSoon(key, data) && !this.#cache.has(key.name)) skipped.set(key.name, 'expires');
    for (const [name, reason] of skipped) this.#masks.leftOut.set(name, reason);

    const keep = (side: readonly DataItem[]) =>
      side.filter(({ kind, owner }) => kind === 'row' || !skipped.has(owner));
    const [found, clean] = items.contrast(this.#end);
    const sides = this.#masks.subtract([keep(found), keep(clean)], ids, this.#maskedChecks.spanUntil(data));

    const isCacheMiss = this.#cache.locateAbsence(data, this.#end.data, (key) => this.#masks.maskOwner(key));
    return listDifferences(sides).filter((difference) => {
      if (isCacheMiss(difference)) return false;
      // A count of retries is harmless, unless a commit is missing: that may be the one that sets the count back to 0.
      if (!lacksCommit && (isRetryCount(difference) || isJobRetryRecord(difference, this.#isBeforeErasure))) {
        this.#masks.leftOut.set(nameLocation(difference), 'retries');
        return false;
      }

      const { kind, one: masked } = difference;
      const isAboutToExpire =
        kind === 'extra' && expiresSoon(masked.item, data) && !this.#cache.has(masked.item.owner);
      const mayHaveExpired =
        kind === 'missing' && !lacksCommit && expiresSoon(masked.item, this.#end.data, tookMs);
      if (!isAboutToExpire && !mayHaveExpired) return true;
      this.#masks.leftOut.set(masked.family, 'expires');
      return false;
    });
  }

  /** Returns a test for the tables or keys whose names differ from `owner` only in random parts. */
  #findPeers(owner: string): (other: string) => boolean {
    const masked = this.#masks.maskOwner(owner);
    return (other) => (masked === owner ? other : this.#masks.maskOwner(other)) === masked;
  }

  #reportUnread(unread: Dataset['unread']): Comparison | null {
    const sentences = this.#describeUnread(unread);
    if (sentences.length === 0) return null;
    return { verdict: 'unknown', differences: sentences.slice(0, maxSentences), count: sentences.length };
  }

  #describeUnread(unread: Dataset['unread']): readonly string[] {
    const wanted = unread.filter((one) => isAllData(one) || !this.#ignore.covers(one.name, true));
    return [
      ...new Set(
        wanted.map(({ name, reason }) => escapeControls(`replab could not read ${name}: ${reason}.`)),
      ),
    ];
  }
}

/** Whether no data at all could be read, as after the loss of the leader. `--ignore` never hides this. */
function isAllData({ name }: Dataset['unread'][number]): boolean {
  return name === allDataName;
}

function verdictOf(direction: WriteDirection): 'twice' | 'absent' {
  return direction === 'more' ? 'twice' : 'absent';
}

function describeUnsteady(family: string): string {
  const name = escapeControls(family.replaceAll(/<\w+>/g, '*'));
  return `The size of ${name} differs between the clean runs, so replab cannot compare it. --ignore '${name}' accepts that.`;
}

/** Whether a field that the clean run leaves empty has a timestamp that a correct retry may set (`updated_at`). */
function isTimeOfRetry(difference: DataDifference, written: ReadonlySet<string>): boolean {
  return (
    difference.kind === 'changed' &&
    difference.expected.length === 0 &&
    difference.found.every((leaf) => leaf.value === timeMark && mayRetryStamp(leaf, written))
  );
}

/** One line for each reason, such as `timestamps: orders.made_at, users.seen_at`. */
export function describeLeftOut(leftOut: readonly LeftOut[]): readonly string[] {
  return Object.entries(leftOutReasons).flatMap(([reason, title]) => {
    const names = leftOut.filter((one) => one.reason === reason).map(({ name }) => escapeControls(name));
    const rest = names.length > maxNames ? ` and ${names.length - maxNames} more` : '';
    return names.length === 0 ? [] : [`${title}: ${names.slice(0, maxNames).join(', ')}${rest}`];
  });
}
