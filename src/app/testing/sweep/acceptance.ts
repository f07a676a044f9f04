import type { Context } from '../../cli/command.ts';
import { openAccepted, type AcceptedResult, type AcceptedResults } from '../accepted/accepted.ts';
import type { TestedProgram } from '../program/tested-program.ts';
import type { SweepOptions } from './options.ts';
import { isSlow, sweptEffects, type Target } from './plan.ts';
import { halfwayLabel, isFinding, labelRun, verdicts, type SweepResult, type TrappedRun } from './result.ts';

export interface Acceptance {
  readonly file: string;
  /** `--accept` has updated the file. */
  readonly isSaved: boolean;
  readonly added: readonly AcceptedResult[];
  /** The places that keep an entry from accepting its result. */
  readonly newPlaces: readonly string[];
  /** The entries that no longer occur. */
  readonly gone: readonly AcceptedResult[];
}

/** These say nothing about the program that a team could accept. */
const withoutEntry = new Set<string>(['passed', 'missed', 'unknown']);

/** Holds the results of a sweep against the file of accepted results. */
export class SweepAcceptor {
  readonly #file: AcceptedResults;
  readonly #hide: (text: string) => string;

  constructor(file: AcceptedResults, hidePasswords: (text: string) => string) {
    this.#file = file;
    this.#hide = hidePasswords;
  }

  mark(run: TrappedRun): TrappedRun {
    const entry = this.#file.find(this.#toEntry(run));
    return entry === undefined ? run : { ...run, accepted: { reason: entry.reason } };
  }

  /** Call this after the last run. */
  review(
    { runs, plan, untriedTimeouts, skippedAtStartup }: SweepResult,
    { only, match, checksTimeouts }: SweepOptions,
    stores: readonly string[],
    { typed }: Context,
  ): Acceptance {
    const judged = runs.filter(({ verdict }) => verdict !== 'missed' && verdict !== 'unknown');
    const settled = new Set([...judged, ...untriedTimeouts].map(({ target }) => target));
    const isComplete =
      skippedAtStartup === 0 && plan?.targets.every((target) => settled.has(target)) === true;
    const present = judged.map((run) => this.#toEntry(run));
    // With --only N, the result may still occur at another commit of the statement.
    const wasTried = ({ statement, trap }: AcceptedResult): boolean =>
      isComplete &&
      only.every(({ commit }) => commit === null) &&
      present.some((one) => one.statement === statement && one.trap === trap);
    // An entry does not name its store, so it may belong to one that this sweep has not trapped.
    const hasAllStores =
      new Set(runs.map(({ target }) => target.storeIndex)).size === stores.length &&
      typed?.options['with']?.[0] !== 'none';
    const isWhole = isComplete && hasAllStores && only.length === 0 && match === null;
    // The entry of a slow trap stays unless the sweep has tried that trap, or all slow traps.
    const hasAllSlowTraps = checksTimeouts === true && untriedTimeouts.length === 0;
    const gone = this.#file
      .listGone(present, wasTried, isWhole)
      .filter((entry) => !isSlow(entry.trap) || hasAllSlowTraps || wasTried(entry));
    const newLocations = present
      .filter((one) => this.#file.find(one) === undefined)
      .flatMap(({ places: locations = [], ...rest }) => {
        const entry = this.#file.find(rest);
        return entry === undefined ? [] : locations.filter((location) => !entry.places?.includes(location));
      });
    return { file: this.#file.path, isSaved: false, added: [], newPlaces: [...new Set(newLocations)], gone };
  }

  save(result: SweepResult, review: Acceptance): Acceptance {
    const added = listAcceptable(result.runs).map((run) => this.#toEntry(run));
    this.#file.save(added, review.gone);
    result.runs = result.runs.map((run) => this.mark(run));
    return { ...review, isSaved: true, added };
  }

  #toEntry(run: TrappedRun): AcceptedResult {
    // Commits on other tables or keys may have the same pattern.
    const { target, places: locations = target.tables } = run;
    const unseen = run.hasUnseenLocations === true ? [...target.tables, ...target.testTables] : [];
    const entry = {
      statement: this.#hide(target.name),
      trap: target.trap.effect,
      result: labelRun(run),
      places: [...new Set([...locations, ...unseen])].map(this.#hide),
    };
    // Accepted files of 0.3.0 have "error ignored" for a server that crashes at the error.
    const ignored = { ...entry, result: verdicts.swallowed.label };
    if (run.program.crash && !isFinding(run) && this.#file.find(ignored)) return ignored;
    return (run.hasRepeatedStep && this.#findAcceptedDoubt(entry, target)) || entry;
  }

  /**
   * Accepted files of 0.4.0 have a repeated step as undecided: as "other data" if the program succeeded, and as "evidence
   * gone" before a fixture. If the program failed, the entry may list the commit's tables instead of the column.
   */
  #findAcceptedDoubt(entry: AcceptedResult, { tables }: Target): AcceptedResult | undefined {
    const places = tables.map(this.#hide);
    const candidates = [
      { ...entry, result: verdicts.differs.label },
      { ...entry, result: verdicts.erased.label },
      { ...entry, result: verdicts.repeated.label },
      { ...entry, result: verdicts.repeated.label, places },
      { ...entry, result: halfwayLabel, places },
    ];
    return candidates.find((candidate) => this.#file.find(candidate) !== undefined);
  }
}

export function openSweepAccepted(
  context: Context,
  program: TestedProgram,
  options: SweepOptions,
): Promise<AcceptedResults> {
  const labels = Object.entries(verdicts).flatMap(([verdict, { label }]) =>
    withoutEntry.has(verdict) ? [] : label,
  );
  return openAccepted(context, program, 'sweep', options, {
    results: [...labels, halfwayLabel],
    traps: sweptEffects,
  });
}

/** The new results that would keep a strict sweep from exit 0. */
export function listAcceptable(runs: readonly TrappedRun[]): readonly TrappedRun[] {
  return runs.filter(
    ({ verdict, halfway, accepted }) =>
      !accepted && !withoutEntry.has(verdict) && (verdict !== 'failed' || halfway === true),
  );
}
