import { engineNames } from '../../../engines/engines.ts';
import type { Context } from '../../cli/command.ts';
import { openAccepted, type AcceptedResult, type AcceptedResults } from '../accepted/accepted.ts';
import type { TestedProgram } from '../program/tested-program.ts';
import { prefixStore } from '../stores/store-names.ts';
import { drillChecks } from './findings.ts';
import { upstreamStore } from './job-stores.ts';
import type { DrillOptions } from './options.ts';
import { isCheckedAt } from './plan.ts';
import { weighScenario, type DrillReport, type ScenarioEntry, type ScenarioRun } from './result.ts';
import { drillVerdicts } from './verdicts.ts';
import { drillScenarios, scenarioNames } from './scenarios.ts';

/** The same missing timeout can give one of these with packet loss and the other without, as on macOS and in accepted files of 0.3.0. */
const waitLabels: readonly string[] = [drillVerdicts.hangs.label, drillVerdicts['never-recovered'].label];

/** Holds the results of a drill against the file of accepted results. */
export class DrillAcceptor {
  readonly #file: AcceptedResults;
  readonly #stores: readonly string[];
  /** For each store, the results of the checks that are off. This drill cannot show that they no longer occur. */
  readonly #unchecked: readonly (readonly string[])[];

  private constructor(file: AcceptedResults, stores: readonly string[], options: DrillOptions) {
    this.#file = file;
    this.#stores = stores;
    this.#unchecked = stores.map((_, at) => [
      ...drillChecks.flatMap((check) => (isCheckedAt(options, check, at) ? [] : drillVerdicts[check].label)),
      ...(options.count === null ? [drillVerdicts['wrong-count'].label] : []),
    ]);
  }

  static async open(
    context: Context,
    { stores, hideSecrets }: TestedProgram,
    serve: string,
    probe: readonly string[],
    options: DrillOptions,
  ): Promise<DrillAcceptor> {
    const results = Object.values(drillVerdicts).flatMap(({ label, weight }) =>
      weight === 'failure' ? label : [],
    );
    const words = { results, statements: scenarioNames, traps: [...engineNames, upstreamStore] };
    const command = ['--serve', serve, '--', ...probe];
    const file = await openAccepted(context, { command, hideSecrets }, 'drill', options, words);
    return new DrillAcceptor(file, stores, options);
  }

  mark(run: ScenarioRun): ScenarioRun {
    const entry = this.#file.find(this.#toResult(run));
    if (entry !== undefined) return { ...run, accepted: { reason: entry.reason } };
    const others = this.#file
      .listCommands(this.#toResult(run))
      .map((line) => `accepted only for another command: ${line}`);
    return { ...run, notes: [...(run.notes ?? []), ...new Set(others)] };
  }

  review(runs: readonly ScenarioRun[]): DrillReport['acceptance'] {
    return {
      file: this.#file.path,
      isSaved: false,
      added: [],
      gone: this.#listGone(runs).map((gone) => this.#toEntry(gone)),
    };
  }

  save(runs: readonly ScenarioRun[]): DrillReport['acceptance'] {
    const review = this.review(runs);
    const added = runs
      .filter((run) => weighScenario(this.mark(run)) === 'failure')
      .map((run) => this.#toResult(run));
    this.#file.save(added, this.#listGone(runs));
    return { ...review, isSaved: true, added: added.map((result) => this.#toEntry(result)) };
  }

  #listGone(runs: readonly ScenarioRun[]): readonly AcceptedResult[] {
    const present = runs.filter(({ verdict }) => verdict !== 'not-decided').map((run) => this.#toResult(run));
    const wasTried = ({ statement, trap, result }: AcceptedResult): boolean =>
      present.some((one) => one.statement === statement && one.trap === trap) &&
      !this.#unchecked[this.#stores.indexOf(trap!)]!.includes(result);
    return this.#file.listGone(present, wasTried, false);
  }

  /** The fields have the names of a sweep. The file calls them `scenario` and `engine`. */
  #toResult(run: ScenarioRun): AcceptedResult {
    const { scenario, store, verdict } = run;
    const exact = {
      statement: scenario,
      trap: store ?? this.#stores[0]!,
      result: drillVerdicts[verdict].label,
    };
    const matches = [exact, ...listOtherLabels(run).map((result) => ({ ...exact, result }))];
    return matches.find((result) => this.#file.find(result) !== undefined) ?? exact;
  }

  #toEntry({ statement, trap, result }: AcceptedResult): ScenarioEntry {
    return { scenario: prefixStore(this.#stores.length > 1 ? trap : undefined, statement), result };
  }
}

/** The labels that the same failure has in older accepted files, or on other systems. An entry with one of them accepts the run too. */
function listOtherLabels({ scenario, verdict, stuckAt }: ScenarioRun): readonly string[] {
  const isWait =
    drillScenarios[scenario].addresses.includes('blackhole') &&
    waitLabels.includes(drillVerdicts[verdict].label);
  // Accepted files up to 0.5.0 have the label of lasting damage for a server that needs the old leader.
  return [
    ...(isWait ? waitLabels : []),
    ...(stuckAt === undefined ? [] : [drillVerdicts['lasting-damage'].label]),
  ];
}
