/** Chooses the traps of a sweep from the commits of its clean runs. */
import { createRng, type Rng } from '../../../lib/rng.ts';
import type { Commit } from '../../../model/commit.ts';
import { matchCommit } from '../../../statements/patterns.ts';
import { isNarrowEraser, onlyErases } from './traces/traced-run.ts';
import type { StoreRef } from '../stores/store-names.ts';

/** Each sweep tries these. They break the connection. */
export const lossEffects = ['lose-reply', 'lose-request'] as const;
/**
 * The check `timeouts` adds the *slow traps*, which delay the reply or the request instead. `--only` can always name them.
 * `slow-request` comes first, because it shows a timeout more surely: a program that looks its write up then retries too.
 */
export const sweptEffects = [...lossEffects, 'slow-request', 'slow-reply'] as const;
export type LossEffect = (typeof lossEffects)[number];
type SweptEffect = (typeof sweptEffects)[number];

export function isSlow(effect: string | null | undefined): boolean {
  return effect === 'slow-reply' || effect === 'slow-request';
}

/** The trap that loses what a slow one delays. The proxy knows a slow trap as that one, with a delay. */
export function toLossEffect(effect: SweptEffect): LossEffect {
  return effect === 'lose-reply' || effect === 'slow-reply' ? 'lose-reply' : 'lose-request';
}

/** A value of `--only`. Null stands for all, but a commit without a store is one of the main store. */
export interface Selection {
  readonly store: string | null;
  readonly commit: number | null;
  readonly effect: SweptEffect | null;
}

/** One trap at one commit. */
export interface Target extends StoreRef {
  /** Counts from 1 to `total`, among the commits of its store that `--match` leaves. */
  readonly number: number;
  readonly total: number;
  /** Counts from 0, among all commits of its store. */
  readonly index: number;
  readonly commit: Commit;
  /** The server of `--serve` makes this commit before the command begins. */
  readonly isStartup?: true;
  /** The pattern of the commit without random names, so that it is the same in each sweep. */
  readonly name: string;
  /** Its tables or keys, without the parts that may differ between sweeps: schemas, numbers and random names. */
  readonly tables: readonly string[];
  /** The same for all commits of its test. A run that stops here leaves some of these, and lacks the others. */
  readonly testTables: readonly string[];
  /** Equal for the commits of one statement. */
  readonly group: string;
  readonly trap: { readonly effect: SweptEffect; readonly nth: number; readonly match: string | null };
}

export interface Plan {
  /** The number of commits that `--match` leaves. */
  readonly commits: number;
  /** The number of those that the sample leaves out. */
  readonly unsampled: number;
  readonly targets: readonly Target[];
  /** The tables or keys of all commits, as in `Target.tables`. */
  readonly tables: readonly string[];
}

export interface PlanOptions {
  readonly only: readonly Selection[];
  readonly match: string | null;
  readonly sample: number;
  /** The check `timeouts` is on. */
  readonly checksTimeouts?: boolean;
}

/** Plans the pass over one store. It follows the second clean run, because the first may also fill caches, which the later runs find full. */
export function planSweep(
  first: readonly Commit[],
  second: readonly Commit[],
  { only, match, sample, checksTimeouts }: PlanOptions,
  seed: number,
  store: StoreRef = { storeIndex: 0 },
): Plan {
  const known = new Set(first.map(({ pattern }) => pattern));
  const knownWords = new Set([...known].join(' ').match(/\w+/g));
  const knownParts = new Set(first.flatMap(listNames).flatMap((name) => name.split(':')));
  const generalize = (names: readonly string[]): readonly string[] => [
    ...new Set(
      names.map((name) =>
        name.replaceAll(/[^:]+/g, (part) => (knownParts.has(part) ? part.replaceAll(/\d+/g, '*') : '*')),
      ),
    ),
  ];
  // A pattern that is new in each run has a random name in it. Only the position finds such a commit again.
  const groupOf = (commit: Commit): string =>
    known.has(commit.pattern) ? nameStatement(commit) : commit.pattern.split(' ')[0]!;
  const knownLists = new Set(first.map(({ fullPattern }) => fullPattern));
  // A list of tables or keys in a random order names nothing.
  const dropRandomList = (commit: Commit): Commit =>
    knownLists.has(commit.fullPattern) ? commit : { ...commit, fullPattern: commit.pattern };
  const candidates = second
    .map(dropRandomList)
    .map((commit, at) => ({ commit, at, group: groupOf(commit) }))
    .filter(({ commit }) => isMatch(match, commit))
    .map((one, index) => ({ ...one, number: index + 1 }));
  const rng = createRng(seed);
  const sampled = new Set(
    [...Map.groupBy(candidates, ({ group }) => group).values()].flatMap((all) =>
      drawSample(all, sample, rng),
    ),
  );
  const selections =
    only.length === 0
      ? [{ commit: null, effect: null }]
      : only.filter((selection) => selectsStore(selection, store));
  const targets = candidates.flatMap((candidate) => {
    const { at, number, commit, group } = candidate;
    const asked = selections.filter((one) =>
      one.commit === null ? sampled.has(candidate) : one.commit === number,
    );
    const pattern = known.has(commit.pattern) ? commit.pattern : match;
    return listEffects(asked, checksTimeouts).map((effect) => ({
      ...store,
      number,
      total: candidates.length,
      index: at,
      tables: generalize(listNames(commit)),
      testTables: generalize(listTestCommits(second, second[at]!).flatMap(listNames)),
      name: known.has(commit.pattern)
        ? commit.pattern
        : commit.pattern.replaceAll(/\w+/g, (word) => (knownWords.has(word) ? word : '*')),
      commit,
      group,
      // Concurrent requests change the order of commits, so a trap counts only those of its statement.
      trap: { effect, match: pattern, nth: countMatches(pattern, second.slice(0, at + 1)) },
    }));
  });
  const tried = new Set(targets.map(({ number }) => number)).size;
  const isSampled = selections.some(({ commit }) => commit === null);
  return {
    commits: candidates.length,
    unsampled: isSampled ? candidates.length - tried : 0,
    targets,
    tables: generalize(second.flatMap(listNames)),
  };
}

/** A selection without a trap stands for those that the sweep tries by default. */
function listEffects(
  selections: readonly Pick<Selection, 'effect'>[],
  checksTimeouts = false,
): readonly SweptEffect[] {
  const usual = checksTimeouts ? sweptEffects : lossEffects;
  const selected = new Set(selections.flatMap(({ effect }) => effect ?? usual));
  return sweptEffects.filter((effect) => selected.has(effect));
}

export function selectsStore({ store, commit }: Selection, ref: StoreRef): boolean {
  if (ref.store === undefined) return true;
  return store === null ? commit === null || ref.storeIndex === 0 : store === ref.store;
}

/** One pass after the other. No trace tells which writes to the other store belong to the test of a commit, so all count. */
export function joinPlans(plans: readonly Plan[]): Plan {
  return {
    commits: plans.reduce((sum, { commits }) => sum + commits, 0),
    unsampled: plans.reduce((sum, { unsampled }) => sum + unsampled, 0),
    tables: plans.flatMap(({ tables }) => tables),
    targets: plans.flatMap((plan) => {
      const others = plans.flatMap((other) => (other === plan ? [] : other.tables));
      return plan.targets.map((target) => ({ ...target, testTables: [...target.testTables, ...others] }));
    }),
  };
}

/**
 * Moves the traps at a server's startup behind those of the command, which the user is waiting for. All commits keep their
 * numbers. `startupCommits` has the count for each store. `--skip-startup` keeps only those whose commit `--only` names.
 */
export function deferStartup(
  plan: Plan,
  startupCommits: readonly number[],
  options: Pick<PlanOptions, 'only'> & { readonly 'skip-startup': boolean },
): Plan {
  const ofCommand: Target[] = [];
  const ofStartup: Target[] = [];
  for (const target of plan.targets) {
    const isNamed = options.only.some((one) => one.commit === target.number && selectsStore(one, target));
    if (target.index >= startupCommits[target.storeIndex]!) ofCommand.push(target);
    else if (isNamed || !options['skip-startup']) ofStartup.push({ ...target, isStartup: true });
  }
  return { ...plan, targets: [...ofCommand, ...ofStartup] };
}

/** Counts as a trap with this pattern does. */
export function countMatches(pattern: string | null, commits: readonly Commit[]): number {
  return commits.filter((commit) => isMatch(pattern, commit)).length;
}

/** Each DEL of the program gets its own sample. Only after a listing is its first key a matter of chance. */
function nameStatement({ pattern, fullPattern = pattern, tables, followsListing }: Commit): string {
  return tables.length > 0 || followsListing ? [pattern, ...tables].join('\n') : fullPattern;
}

/** A fixture deletes its keys in any order, so they name nothing. */
function listNames({ tables, writes = [] }: Commit): readonly string[] {
  const keys = writes.flatMap((one) => (one.kind === 'erase' ? [] : (one.keys?.[0] ?? [])));
  return [...tables.map((name) => name.split('.').at(-1)!), ...keys];
}

/**
 * The commits between two fixtures that empty whole tables. Unlike the earlier commits alone, they do not depend on the order
 * of concurrent requests. Other schemas and databases belong to other workers.
 */
function listTestCommits(all: readonly Commit[], own: Commit): readonly Commit[] {
  const nameHome = ({ database, tables }: Commit): string => `${database} ${tables[0]?.split('.').at(-2)}`;
  const near = all.filter((one) => nameHome(one) === nameHome(own));
  const at = near.indexOf(own);
  const fixtures = [...near.keys()].filter((i) => onlyErases(near[i]!) && !isNarrowEraser(near[i]!));
  return near.slice(
    (fixtures.findLast((i) => i < at) ?? -1) + 1,
    fixtures.find((i) => i >= at),
  );
}

function isMatch(pattern: string | null, commit: Commit): boolean {
  return pattern === null || matchCommit(pattern, commit) !== null;
}

/** The first use of a statement often creates what the others change, and no later use can hide the loss of the last. */
function drawSample<T>(all: readonly T[], size: number, rng: Rng): readonly T[] {
  if (all.length <= size) return all;
  const drawn: T[] = [all[0]!, all.at(-1)!].slice(0, size);
  const left = all.slice(1, -1);
  while (drawn.length < size) drawn.push(...left.splice(rng.below(left.length), 1));
  return drawn;
}
