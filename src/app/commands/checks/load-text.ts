import { formatDuration } from '../../../lib/duration.ts';
import { describeReadRoles } from '../../../cluster/client/mode-rules.ts';
import type { ClientKind } from '../../../cluster/client/client-rules.ts';
import { msText } from '../../../cluster/load/live.ts';
import { casMismatch, countMismatches, type LoadReport, type Side } from '../../../cluster/load/report.ts';
import type { LoadPlan } from '../../../cluster/control/load-plan.ts';
import type { WriteGap } from '../../../cluster/load/write-gap.ts';
import { count, joinWithAnd } from '../../../lib/text.ts';
import type { Style } from '../../../lib/style.ts';
import { isOpenLoop } from './load-options.ts';
import { listVisibility } from './visibility-text.ts';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { advise, type Advice } from '../../../lib/advice.ts';

const limitTexts = {
  history: 'the load ended because its history reached the size of --max-history',
  operations: 'the load ended because it reached the limit of a million operations',
};

/** `isBound`: the cluster ends with this process, and its history with it. So the path would be of no use. */
export function loadText(
  { rules, engine }: ClientKind,
  report: LoadReport,
  style: Style,
  isBound: boolean,
): string {
  const { id, workload, plan, mode, tookMs, ok, unknown, okPerS, readsAt, thin } = report;
  const mismatched = countMismatches(report);
  const refused = report.refused - mismatched;
  const errors = report.errors.filter(({ code }) => code !== casMismatch);
  const others = [
    ...(mismatched > 0 ? [`${mismatched} cas found another value`] : []),
    ...(refused > 0 ? [style.caution(`${refused} refused`)] : []),
    ...(unknown > 0 ? [style.caution(`${unknown} unknown`)] : []),
  ];
  const at = Object.values(readsAt).every((number) => number === 0)
    ? ''
    : `; ${describeReadRoles(mode, readsAt)}`;
  return [
    `${style.bold(id)}: ${workload}, ${describeClients(plan)}, ${formatDuration(tookMs)}: ${[`${ok} ok`, ...others].join(', ')}; ${Math.round(okPerS)}/s`,
    sideLine('reads', report.reads, at),
    sideLine('writes', report.writes, ''),
    ...explainQueue(report).map((line) => style.dim(line)),
    // Without a log, a session asks more replicas instead. That shows in the latency of reads.
    ...(rules.hasCommonLog ? costLines(report) : []),
    ...errors.map(({ code, outcome, count: times }) => `  ${times} ${outcome}: ${code}`),
    ...describeWriteGap(report, style),
    ...anomalyLines(report, style),
    ...stalenessLines(report, style),
    ...describeConvergence(report, style),
    ...(report.limit ? [style.caution(`  ${limitTexts[report.limit]}`)] : []),
    ...undecidedLine(report, engine.logsEntries === true, style),
    ...(report.uncheckedWrites
      ? [
          style.dim(
            `  final reads cannot show the loss of ${count(report.uncheckedWrites, 'overwritten write')}`,
          ),
        ]
      : []),
    ...(report.doubt === null ? [] : [style.caution(`  in the end ${report.doubt}`)]),
    ...(report.notBegun > 0
      ? [style.caution(`  ${count(report.notBegun, 'operation')} did not start: all clients were busy`)]
      : []),
    ...(thin ? [style.caution('thin: the number of acknowledged operations is below --min')] : []),
    ...(isBound ? [] : [style.dim(`history ${report.history}`)]),
  ].join('\n');
}

/** Suggests commands to look at a load's results. */
export function afterLoad(
  { name: cluster, kind }: ClusterConnection,
  { id, lostWrites, undecidedWrites, uncheckedWrites }: LoadReport,
): readonly Advice[] {
  const check = advise('check', cluster, [id]);
  const { losses } = kind.rules;
  const mayHaveLost = [lostWrites, undecidedWrites, uncheckedWrites].some(Boolean);
  return mayHaveLost && losses !== null ? [check, losses.list(cluster)] : [check];
}

function describeClients({ workload, clients, regions, ratePerS }: LoadPlan): string {
  if (regions !== undefined) return `clients in ${joinWithAnd(regions)}`;
  return isOpenLoop(workload) && ratePerS !== null ? 'clients as needed' : count(clients, 'client');
}

function describeWriteGap({ downtime, regionDowntime }: LoadReport, style: Style): readonly string[] {
  if (downtime === null) return [];
  const format = ({ ms, recovered }: WriteGap): string =>
    recovered ? formatDuration(ms) : style.bad(`never recovered (${formatDuration(ms)} until the end)`);
  const worst =
    regionDowntime && `; in the worst region, ${regionDowntime.region}, ${format(regionDowntime)}`;
  return [`  longest gap between writes ${format(downtime)}${worst ?? ''}`];
}

/** Only after `--heal`, because a fault that is still active explains any difference. */
function describeConvergence({ plan, converged }: LoadReport, style: Style): readonly string[] {
  if (plan.heal !== true || converged === null) return [];
  return [`  after healing, the nodes ${converged ? 'converged' : style.bad('did not converge')}`];
}

function sideLine(name: string, { ok, latencyMs: { p50, p90, p99, max } }: Side, more: string): string {
  const times = [`p50 ${msText(p50)}`, `p90 ${msText(p90)}`, `p99 ${msText(p99)}`, `max ${msText(max)}`];
  return `  ${name.padEnd(6)} ${String(ok).padStart(6)}  ${times.join('  ')}${more}`;
}

/** With a rate, an outage also delays the operations that become due during it. A page plots the time of answers only. */
function explainQueue({ plan, reads, writes }: LoadReport): readonly string[] {
  const { ratePerS, clients, pipeline } = plan;
  const slowestMs = Math.max(reads.latencyMs.p99 ?? 0, writes.latencyMs.p99 ?? 0);
  if (ratePerS === null || slowestMs < 1000 * Math.max(1, (clients * pipeline) / ratePerS)) return [];
  return ['  these times include the wait for a free client, which `report` leaves out'];
}

/** The cost of the guarantees: waits, changes to another replica, and losses. */
function costLines({ plan, sessions: { waits, waitedMs, moves, losses } }: LoadReport): readonly string[] {
  if (plan.guarantee === '') return [];
  const lost = losses === 0 ? '' : `, ${count(losses, 'loss')} reported`;
  return [
    `  ${plan.guarantee}: ${count(waits, 'wait')} (${formatDuration(waitedMs)} in total), ${count(moves, 'change')} to another replica${lost}`,
  ];
}

function undecidedLine(
  { undecidedWrites }: LoadReport,
  logsEntries: boolean,
  style: Style,
): readonly string[] {
  if ((undecidedWrites ?? 0) === 0) return [];
  const writes = count(undecidedWrites!, 'acknowledged write');
  const why = logsEntries
    ? 'they can only be on a node that did not answer, or whose log is from an older epoch'
    : 'neither the log nor the values of the leader show whether it has them';
  return [style.caution(`  ${writes} may be lost: ${why}`)];
}

/** Empty if the load has no write to lose. */
function describeLosses(
  { lostWrites, undecidedWrites, uncheckedWrites, lostInCluster, writes }: LoadReport,
  style: Style,
): readonly string[] {
  const name = 'lost acknowledged writes';
  const ofAll =
    (lostInCluster ?? 0) > (lostWrites ?? 0)
      ? [`lost writes of all clients ${style.bad(`at least ${lostInCluster}`)}`]
      : [];
  if (lostWrites === null)
    return writes.ok === 0 || ofAll.length > 0 ? ofAll : [`${name} ${style.caution('not known')}`];
  const bound = undecidedWrites || uncheckedWrites ? 'at least ' : '';
  return [`${name} ${lostWrites > 0 ? style.bad(`${bound}${lostWrites}`) : 0}`, ...ofAll];
}

function anomalyLines(report: LoadReport, style: Style): readonly string[] {
  const { staleReads, readsBackwards, ownWritesMissing, visibleMs, versionsBehindMax } = report;
  const counts = [
    ['stale reads', staleReads],
    ['non-monotonic reads', readsBackwards],
    ['own writes missing', ownWritesMissing],
  ] as const;
  const said = counts.flatMap(([name, number]) =>
    number === null ? [] : [`${name} ${number > 0 ? style.bad(String(number)) : number}`],
  );
  said.push(...describeLosses(report, style));
  const { lostEdits } = report;
  if (lostEdits !== null) said.push(`lost edits ${lostEdits > 0 ? style.bad(String(lostEdits)) : 0}`);
  if (said.length === 0) return [];
  const line = `  ${said.join(', ')}`;
  if (visibleMs.p99 === null || report.reads.ok === 0) return [line];
  const quantiles = `p50 ${msText(visibleMs.p50)}  p99 ${msText(visibleMs.p99)}  max ${msText(visibleMs.max)}`;
  const oldest =
    versionsBehindMax === null
      ? ''
      : `; the oldest value read was ${count(versionsBehindMax, 'write')} behind`;
  return [line, `  time until all reads see a write: ${quantiles}${oldest}`];
}

function stalenessLines(
  { staleMs, readsWithSiblings, siblingsMax, visibleAt }: LoadReport,
  style: Style,
): readonly string[] {
  return [
    ...(staleMs.max === null
      ? []
      : [
          `stale reads were behind by p50 ${msText(staleMs.p50)}  p99 ${msText(staleMs.p99)}  max ${msText(staleMs.max)}`,
        ]),
    ...(readsWithSiblings === null
      ? []
      : [
          `${count(readsWithSiblings, 'read')} showed siblings; a read showed at most ${count(siblingsMax!, 'value')}`,
        ]),
    ...listVisibility(visibleAt, style),
  ].map((line) => `  ${line}`);
}
