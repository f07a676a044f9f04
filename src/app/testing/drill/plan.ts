/** Chooses the scenarios of a drill for each store. */
import { findEngine } from '../../../engines/engines.ts';
import { isChecked, isNamed, type DrillCheck } from '../../commands/clusters/check-option.ts';
import { prefixStore, referToStore, type StoreRef } from '../stores/store-names.ts';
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

/**
 * Whether a check judges the scenarios of this store. A correct server loses writes under asynchronous replication, so unless
 * the user names `lost-writes`, it needs `--sync`, which applies only to the main store.
 */
export function isCheckedAt(
  options: Pick<DrillOptions, 'check' | 'promisesNoLoss'>,
  check: DrillCheck,
  storeIndex: number,
): boolean {
  const applies =
    check !== 'lost-writes' || isNamed(options, check) || (options.promisesNoLoss && storeIndex === 0);
  return applies && isChecked(options, check);
}

/** The scenario of a check that is on counts as a usual one. */
export function planDrill(
  stores: readonly string[],
  options: Pick<DrillOptions, 'only' | 'all' | 'count' | 'check' | 'promisesNoLoss'>,
): DrillPlan {
  const { only, all, count } = options;
  const hasCheck = ({ scenario, storeIndex }: DrillTask): boolean => {
    const { check } = drillScenarios[scenario];
    return check !== undefined && isCheckedAt(options, check, storeIndex);
  };

  const candidates = stores
    .flatMap((_, at) => scenarioNames.map((scenario) => ({ ...referToStore(stores, at), scenario })))
    // Lost writes in one store can break the scenarios of the other too.
    .toSorted((a, b) => Number(a.scenario === 'lost-writes') - Number(b.scenario === 'lost-writes'));
  // One number rarely shows both stores, so a count that passes would say nothing about the second.
  const isCounted = (storeIndex: number): boolean => count !== null && storeIndex === 0;
  const possible = candidates.filter(
    ({ scenario, storeIndex }) =>
      (isCounted(storeIndex) || !drillScenarios[scenario].needsCount) &&
      isPossible(scenario, stores[storeIndex]!),
  );
  const usual = candidates.filter(
    (task) => hasCheck(task) || (possible.includes(task) && (all || !drillScenarios[task.scenario].isOptIn)),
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
