/**
 * Runs a drill: a test of whether the user's application server recovers from database failures, such as a failover.
 *
 * For each kind of failure (a scenario), the drill starts the unchanged server, injects the failure, and repeats a probe:
 * a command that makes the server write, such as a `curl`. A scenario passes if the probes succeed again in time. Example:
 * after a failover, a connection pool keeps its connections to the old leader, which is now read-only.
 *
 *     $ replab drill --only stale-dns
 *     ✕ DNS moves late    never recovered: 1 connection stays at the old leader
 */
import { availableParallelism } from 'node:os';
import { whyNoPacketLoss } from '../../../cluster/os/packet-loss.ts';
import { dropFolder } from '../../../lib/shell-words.ts';
import { hideInJson } from '../../../lib/url-password.ts';
import type { Context, DocumentResult } from '../../cli/command.ts';
import { isNamed } from '../../commands/clusters/check-option.ts';
import { formatAgain } from '../series/again-line.ts';
import { Series } from '../series/series.ts';
import type { StoresRequest } from '../stores/program-cluster.ts';
import { adviseOnLeftUp, describeLeftUp, listSecondStore } from '../stores/store-names.ts';
import { DrillAcceptor } from './acceptance.ts';
import { startClusters } from './cluster-stores.ts';
import { formatDrillJunit } from './drill-junit.ts';
import { buildDrillPage } from './drill-page.ts';
import { describeDrillEnd, describeScenario } from './drill-text.ts';
import { Driller } from './driller.ts';
import type { DrillStores, DrilledProgram } from './job-stores.ts';
import type { DrillOptions, ScenarioSelection } from './options.ts';
import { answersLoading, nameTask, planDrill, selectsTask, type DrillTask } from './plan.ts';
import {
  concludeDrill,
  countFailures,
  weighScenario,
  type DrillReport,
  type DrillResult,
  type ScenarioRun,
} from './result.ts';
import { drillScenarios, listChecked, scenarioNames, type ScenarioName } from './scenarios.ts';
import { doClosedPortsRefuse, noRefusal } from '../../../cluster/os/loopback.ts';

type ReportedRun = DrillReport['runs'][number];

/** What the output of a drill needs beside its report. */
interface DrillEnd {
  readonly serve: string;
  readonly leftUp: DrillStores | null;
  readonly mayAddJobs: boolean;
}

const upstreamLimits =
  "Only connections were broken; the database never failed over. So a read-only old leader, lost writes, replicas, the errors of a shutdown, a second failure and the driver's discovery of a new leader are untested.";
const writeLimit = 'replab also cannot see whether the probe writes.';
const retryLimit = 'To find a retry that writes twice, run the scenario lose-reply, which --count adds.';
const secondStoreLimit =
  'To find a retry that writes twice to Redis, run `--only redis:lose-reply` with a --count of its data.';

/**
 * Plans the scenarios, lets `Driller` run them, and builds the report. `program.command` is the probe, and `options.serve`
 * the command that starts the server.
 *
 * - A store is a database of the server; `--with` adds a second. A task is one scenario on one store.
 * - The `series` owns the temporary clusters, one for each parallel job. With `upstream`, there is no cluster: the drill
 *   breaks only the connections to a database that the user runs.
 * - A doubt is a reason why the result is inconclusive (exit code 2).
 * - The `acceptor` knows the failures that the user has recorded with `--accept`. These do not fail the drill.
 */
export async function runDrill(
  context: Context,
  program: DrilledProgram,
  options: DrillOptions,
): Promise<DocumentResult> {
  const { command: probe, stores, upstream } = program;
  const hidePassword = (text: string): string => upstream?.hidePassword(text) ?? text;

  // Plan the tasks. Some checks need a scenario of their own, as `--check lost-writes` does.
  const checkedScenarios = listChecked((check) => isNamed(options, check));
  const { tasks, leftOut } = planDrill(stores, options);
  const taskNames = tasks.map(nameTask);
  const storeFeatures = stores.map((engine) => ({ loading: answersLoading(engine) }));
  const scenarios = [...new Set(tasks.map(({ scenario }) => scenario))];

  // `series` and `driller` write into `result` as they go, so that an interrupted drill still reports what it has found.
  const result: DrillResult = { runs: [], doubts: new Set(), warnings: [] };
  const canDropPackets = await checkSystem(scenarios, result);
  const jobs = Math.min(options.jobs, tasks.length);
  const series = new Series({
    context,
    program,
    name: 'drill',
    options: { ...options, jobs },
    result,
    startStores: (request) => startJobStores(context, program, options, request),
  });

  // Accepted failures are filed under the two commands, without their passwords.
  const serve = hidePassword(dropFolder(options.serve));
  const acceptor = await DrillAcceptor.open(context, program, serve, probe.map(hidePassword), options);

  // The driller calls `addRun` when a task has ended, so its result is printed at once.
  const toReported = (run: ScenarioRun): ReportedRun =>
    addAgainLine(context, program, acceptor.mark(run), hidePassword);
  const addRun = (run: ScenarioRun): void => {
    result.runs.push(run);
    const doubts = describeUnmet(options.only, checkedScenarios, tasks, result.runs);
    for (const doubt of doubts) result.doubts.add(doubt);
    context.show((style, columns) => describeScenario(toReported(run), style, columns));
  };
  const isNewFailure = (run: ScenarioRun): boolean =>
    !options.accept && weighScenario(acceptor.mark(run)) === 'failure';
  const driller = new Driller(
    { context, program, options, series, result, canDropPackets, has: storeFeatures, addRun, isNewFailure },
    tasks,
  );

  try {
    // Starting a cluster keeps a core busy, so at most one for each core starts now. The driller starts the others, whose
    // heavy steps then fall into the time in which the first jobs only wait.
    await series.startFirst(availableParallelism());
    const beganMs = performance.now();
    await series.run(() => driller.drill());
    result.runs.sort((a, b) => taskNames.indexOf(nameTask(a)) - taskNames.indexOf(nameTask(b)));

    // `--accept` saves the failures only if the drill has no doubt.
    let acceptance = acceptor.review(result.runs);
    await series.accept(result.doubts.size === 0, () => (acceptance = acceptor.save(result.runs)));

    // With `--leave-up`, the cluster of the first new failure is released: it outlives the drill, for the user to inspect.
    const leftUp = (await driller.failedCluster?.release()) === true ? driller.failedCluster : null;
    if (leftUp !== null) result.warnings.push(`${describeLeftUp(leftUp)}, in the state after the failure.`);

    const serveInOneLine = serve.trim().replaceAll(/\s*\\?\n\s*/g, ' ');
    const limits = listLimits(program, options, scenarios);
    const report: DrillReport = {
      title: `${serveInOneLine} on ${series.clusters[0]!.title}`,
      tookMs: Math.round(performance.now() - beganMs),
      withinMs: options.within,
      runs: result.runs.map(toReported),
      notTried: taskNames.filter((name) => !result.runs.some((run) => nameTask(run) === name)),
      leftOut,
      ...(limits.length > 0 && { notTested: limits.join(' ') }),
      doubts: [...result.doubts],
      warnings: result.warnings,
      acceptance,
    };
    // Clusters cannot share a `--port`, and `--upstream` has only one database.
    const mayAddJobs = options.jobs === 1 && options.port === null && upstream === undefined;
    return await publishDrill(program, series, report, { serve, leftUp, mayAddJobs });
  } finally {
    await series.end();
  }
}

async function startJobStores(
  context: Context,
  program: DrilledProgram,
  options: DrillOptions,
  request: StoresRequest,
): Promise<DrillStores> {
  if (program.upstream === undefined) return await startClusters(context, program, options, request);
  const { openUpstream } = await import('./upstream-stores.ts');
  return await openUpstream(context, program, program.upstream, options);
}

/** On a cluster, a user who has chosen the scenarios needs no reminder of the others. */
function listLimits(
  { upstream, stores }: DrilledProgram,
  { only, count }: DrillOptions,
  scenarios: readonly ScenarioName[],
): readonly string[] {
  const ofRetries = scenarios.includes('lose-reply') ? [] : [retryLimit];
  const seesWrites = count !== null && scenarios.includes('lose-reply');
  if (upstream !== undefined) return [upstreamLimits, ...(seesWrites ? [] : [writeLimit]), ...ofRetries];
  if (only.length > 0) return [];
  return stores.length > 1 && count !== null ? [secondStoreLimit] : ofRetries;
}

/** Adds `again`, the command line that repeats only this run. With `--upstream`, the scenario also has another title. */
function addAgainLine(
  context: Context,
  program: DrilledProgram,
  run: ScenarioRun,
  hide: (text: string) => string,
): ReportedRun {
  const chosen = {
    only: [nameTask(run)],
    ...keepChecks(context, run.scenario),
    // Any other scenario would refuse --count.
    ...(run.scenario !== 'lose-reply' && { count: [] }),
  };
  return {
    ...run,
    ...(program.upstream && { title: drillScenarios[run.scenario].upstreamTitle }),
    again: formatAgain(context, program.command, 'drill', chosen, hide),
  };
}

/** The `--check` options that the user has typed, without those that would add another scenario to `again`. */
function keepChecks({ typed }: Context, scenario: ScenarioName): { readonly check?: readonly string[] } {
  if (typed === undefined) return {};
  const addsOtherScenario = (check: string): boolean =>
    scenarioNames.some((name) => name !== scenario && drillScenarios[name].check === check);
  return { check: typed.options['check']!.filter((check) => !addsOtherScenario(check)) };
}

/** A doubt for each scenario that the user has asked for by `--only` or `--check`, but that was skipped on all its stores. */
function describeUnmet(
  only: DrillOptions['only'],
  checked: readonly ScenarioName[],
  tasks: readonly DrillTask[],
  runs: readonly ScenarioRun[],
): readonly string[] {
  const skipped = new Set(runs.filter(({ verdict }) => verdict === 'does-not-apply').map(nameTask));
  const isUnmet = (selection: ScenarioSelection): boolean => {
    const selected = tasks.filter((task) => selectsTask(selection, task));
    return selected.length > 0 && selected.every((task) => skipped.has(nameTask(task)));
  };

  const doubts: string[] = [];
  for (const scenario of checked)
    if (isUnmet({ store: null, scenario }))
      doubts.push(
        `--check ${drillScenarios[scenario].check} needs the scenario ${scenario}, which does not apply.`,
      );
  for (const { store, scenario } of only.filter(isUnmet))
    if (store !== null || !checked.includes(scenario!))
      doubts.push(`--only names ${[store, scenario].filter(Boolean).join(':')}, which does not apply.`);
  return doubts;
}

/** Warns of the faults that this operating system cannot inject. Returns whether the scenarios will drop packets. */
async function checkSystem(names: readonly ScenarioName[], { warnings }: DrillResult): Promise<boolean> {
  if (!(await doClosedPortsRefuse()))
    warnings.push(
      `New connections to a dead node hang, because ${noRefusal.reason}. To change that, ${noRefusal.fix}.`,
    );

  const lossy = names.filter((name) => drillScenarios[name].addresses.includes('blackhole'));
  if (lossy.length === 0) return false;
  const reason = await whyNoPacketLoss();
  if (reason !== null)
    warnings.push(
      `TCP keepalive and tcp_user_timeout have no effect in ${lossy.join(' and ')}, because ${reason}.`,
    );
  return reason === null;
}

/** Writes the files of `--junit` and `--report`, and returns the command's JSON, text and exit code. */
async function publishDrill(
  program: DrilledProgram,
  series: Series<DrillStores>,
  report: DrillReport,
  { serve, leftUp, mayAddJobs }: DrillEnd,
): Promise<DocumentResult> {
  const { upstream } = program;
  const main = leftUp ?? series.clusters[0]!;
  const forFiles = hideInJson(report, (text) => program.hideSecrets(series.hidePasswords(text)));
  const pages = await series.writeFiles(
    main,
    () => formatDrillJunit(forFiles),
    () => buildDrillPage(forFiles),
  );

  const json = {
    schema: 'replab.drill/1',
    ...(upstream === undefined ? { cluster: main.name } : { cluster: null, upstream: upstream.label }),
    ...listSecondStore(program.stores, main),
    serve,
    command: program.command.map((word) => upstream?.hidePassword(word) ?? word),
    failures: countFailures(report),
    ...report,
    leftUp: leftUp !== null,
    ...(main.init && { init: main.init }),
    report: pages.at(-1) ?? null,
  };
  return {
    kind: 'document',
    json,
    text: (style, columns) => describeDrillEnd(report, style, columns, { pages, mayAddJobs }),
    exit: series.chooseExit(concludeDrill(report)),
    ...(leftUp !== null && { next: adviseOnLeftUp(main, ['status', 'env']) }),
  };
}
