/** Chooses the scenarios of a drill for each store. */
import { findEngine } from '../../../engines/engines.ts';
import { prefixStore, referToStore, type StoreRef } from '../stores.ts';
import { upstreamStore } from './job-stores.ts';
import type { DrillOptions, ScenarioSelection } from './options.ts';
import { drillScenarios, scenarioNames, type ScenarioName } from './scenarios.ts';

/** One scenario on one store. */
export interface DrillTask extends StoreRef {
  readonly scenario: ScenarioName;
}

type NamedTask = Omit<DrillTask, 'storeIndex'>;

export interface DrillPlan {
  readonly tasks: readonly DrillTask[];
  /** `--all` would add these. Empty with `--only`. */
  readonly leftOut: readonly ScenarioName[];
}

/** `checked`: the scenarios that `--check` needs. They count as usual ones. */
export function planDrill(
  stores: readonly string[],
  { only, all }: Pick<DrillOptions, 'only' | 'all'>,
  checked: readonly ScenarioName[] = [],
): DrillPlan {
  const candidates = stores
    .flatMap((_, at) => scenarioNames.map((scenario) => ({ ...referToStore(stores, at), scenario })))
    // Lost writes in one store can break the scenarios of the other too.
    .toSorted((a, b) => Number(a.scenario === 'lost-writes') - Number(b.scenario === 'lost-writes'));
  const possible = candidates.filter(
    ({ scenario, storeIndex }) =>
      !drillScenarios[scenario].isOnRequest && isPossible(scenario, stores[storeIndex]!),
  );
  const usual = candidates.filter(
    (task) =>
      checked.includes(task.scenario) ||
      (possible.includes(task) && (all || !drillScenarios[task.scenario].isOptIn)),
  );
  if (only.length === 0)
    return {
      tasks: usual,
      leftOut: [...new Set(possible.flatMap((task) => (usual.includes(task) ? [] : task.scenario)))],
    };
  const isAsked = (task: DrillTask): boolean =>
    only.some(
      (selection) => selectsTask(selection, task) && (selection.scenario !== null || usual.includes(task)),
    );
  return { tasks: candidates.filter(isAsked), leftOut: [] };
}

function isPossible(scenario: ScenarioName, store: string): boolean {
  const { needs, upstreamTitle } = drillScenarios[scenario];
  return store === upstreamStore ? upstreamTitle !== undefined : needs !== 'loading' || answersLoading(store);
}

export function answersLoading(store: string): boolean {
  return findEngine(store)?.loadReloader !== undefined;
}

export function selectsTask({ store, scenario }: ScenarioSelection, task: NamedTask): boolean {
  return (
    (scenario ?? task.scenario) === task.scenario &&
    (store === null || task.store === undefined || store === task.store)
  );
}

/** As `--only` takes it: `crash`, or `redis:crash` if there are two stores. */
export function nameTask({ store, scenario }: NamedTask): string {
  return prefixStore(store, scenario);
}
