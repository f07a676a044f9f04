import { availableParallelism } from 'node:os';
import { whyNoPacketLoss } from '../../../cluster/os/packet-loss.ts';
import { findEngine } from '../../../engines/engines.ts';
import { advise } from '../../../lib/advice.ts';
import { dropFolder } from '../../../lib/shell-words.ts';
import { hideInJson } from '../../../lib/url-password.ts';
import { formatAgain } from '../again-line.ts';
import type { ProgramCluster, ProgramHost, ProgramResult } from '../host.ts';
import { Series } from '../series.ts';
import { DrillAcceptor } from './acceptance.ts';
import type { JobParts } from './drill-job.ts';
import { formatDrillJunit } from './drill-junit.ts';
import { buildDrillPage } from './drill-page.ts';
import { describeDrillEnd, describeScenario } from './drill-text.ts';
import { Driller } from './driller.ts';
import type { DrillOptions } from './options.ts';
import {
  concludeDrill,
  countFailures,
  weighScenario,
  type DrillReport,
  type DrillResult,
  type ScenarioRun,
} from './result.ts';
import { drillScenarios, scenarioNames, type ScenarioName } from './scenarios.ts';
import { doClosedPortsRefuse, noRefusal } from '../../../cluster/os/loopback.ts';

export async function drillOnNewCluster(host: ProgramHost, options: DrillOptions): Promise<ProgramResult> {
  const { command } = host;
  const { only } = options;
  const { names, leftOut, has } = chooseScenarios(options);
  const serve = dropFolder(options.serve);
  const result: DrillResult = { runs: [], doubts: new Set(), warnings: [] };
  const canDropPackets = await checkSystem(names, result);
  const series = new Series(
    host,
    'drill',
    { ...options, jobs: Math.min(options.jobs, names.length) },
    result,
  );
  const acceptor = await DrillAcceptor.open(host, serve, command, options);
  const addAgain = (run: ScenarioRun): DrillReport['runs'][number] => ({
    ...run,
    again: formatAgain(host, 'drill', { only: [run.scenario] }),
  });
  const addRun = (run: ScenarioRun): void => {
    result.runs.push(run);
    if (run.verdict === 'does-not-apply' && only.length > 0)
      result.doubts.add(`--only names ${run.scenario}, which does not apply.`);
    host.show((style, columns) => describeScenario(addAgain(acceptor.mark(run)), style, columns));
  };
  const isNewFailure = (run: ScenarioRun): boolean =>
    !options.accept && weighScenario(acceptor.mark(run)) === 'failure';
  const driller = new Driller(
    { host, options, series, result, canDropPackets, has, addRun, isNewFailure },
    names,
  );
  try {
    // A start keeps a core busy. Later jobs also do their heavy steps while the first ones wait.
    await series.startFirst(availableParallelism());
    const beganMs = performance.now();
    await series.run(() => driller.drill());
    result.runs.sort((a, b) => names.indexOf(a.scenario) - names.indexOf(b.scenario));
    let acceptance = acceptor.review(result.runs);
    await series.accept(result.doubts.size === 0, () => (acceptance = acceptor.save(result.runs)));
    const leftUp = (await driller.failedCluster?.release()) === true ? driller.failedCluster : null;
    if (leftUp !== null)
      result.warnings.push(`The cluster ${leftUp.name} is still up, in its state after the failure.`);
    const report: DrillReport = {
      title: `${serve} on ${series.clusters[0]!.title}`,
      tookMs: Math.round(performance.now() - beganMs),
      withinMs: options.within,
      runs: result.runs.map((run) => addAgain(acceptor.mark(run))),
      notTried: names.filter((name) => !result.runs.some(({ scenario }) => scenario === name)),
      leftOut,
      doubts: [...result.doubts],
      warnings: result.warnings,
      acceptance,
    };
    return await publishDrill(series, report, { serve, command }, leftUp);
  } finally {
    await series.end();
  }
}

function chooseScenarios({
  only,
  all,
  engine,
}: DrillOptions): Record<'names' | 'leftOut', readonly ScenarioName[]> & Pick<JobParts, 'has'> {
  const has = { loading: findEngine(engine)!.loadReloader !== undefined };
  if (only.length > 0)
    return { names: scenarioNames.filter((name) => only.includes(name)), leftOut: [], has };
  const ofEngine = scenarioNames.filter((name) => has.loading || drillScenarios[name].needs !== 'loading');
  const leftOut = all ? [] : ofEngine.filter((name) => drillScenarios[name].isOptIn);
  return { names: ofEngine.filter((name) => !leftOut.includes(name)), leftOut, has };
}

/** Warns of the faults that this system cannot give. Returns whether the scenarios will drop packets. */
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

async function publishDrill(
  series: Series,
  report: DrillReport,
  program: { readonly serve: string; readonly command: readonly string[] },
  leftUp: ProgramCluster | null,
): Promise<ProgramResult> {
  const main = leftUp ?? series.clusters[0]!;
  const forFiles = hideInJson(report, series.hidePasswords);
  const pages = await series.writeFiles(
    main,
    () => formatDrillJunit(forFiles),
    () => buildDrillPage(forFiles),
  );
  const json = {
    schema: 'replab.drill/1',
    cluster: main.name,
    ...program,
    failures: countFailures(report),
    ...report,
    leftUp: leftUp !== null,
    ...(main.init && { init: main.init }),
    report: pages.at(-1) ?? null,
  };
  return {
    kind: 'document',
    json,
    text: (style, columns) => describeDrillEnd(report, style, columns, { pages }),
    exit: series.chooseExit(concludeDrill(report)),
    ...(leftUp !== null && { next: ['status', 'env', 'down'].map((name) => advise(name, main.name)) }),
  };
}
