import {
  describeSilence,
  type FaultView,
  type HealthView,
  type NodeView,
  type ShardHealth,
  type Snapshot,
} from '../model/snapshot.ts';
import { fewFindings } from '../model/findings.ts';
import { connectivityOf, type Connectivity } from '../faults/connectivity.ts';
import { count, someOf } from '../lib/text.ts';
import type { NodeId } from '../replication/node-id.ts';
import type {
  Agreement,
  HealthFinding,
  ClusterReport,
  ShardReport,
  ReportedFinding,
  HealthNote,
} from '../replication/status/observer.ts';
import { paramsOf } from '../faults/faults.ts';
import { encodeAdvice } from '../lib/advice.ts';
import { labelLag } from '../faults/lag.ts';
import type { ModePage } from '../replication/status/mode-page.ts';
import { findBlockedWrites, type WriteSurroundings } from './blocked-writes.ts';
import { findSilentWriters, presumesDeath } from './silence.ts';

/** The state of the processes and of the network, which every mode has. */
export interface Surroundings {
  readonly engine: string;
  readonly phase: Snapshot['phase'];
  readonly nodes: readonly NodeView[];
  readonly faults: readonly FaultView[];
  readonly page: ModePage;
}

const levels = ['bad', 'caution', 'good'] as const;

/**
 * Judges the health of a cluster, from the findings of its mode and the state of the processes and the network. If a
 * process is down or does not answer, that is the only finding about its node.
 */
export function judgeHealth(report: ClusterReport, around: Surroundings): HealthView {
  const { facts, notes: noteDetails } = report;
  const notes = noteDetails.map((one) => one.text);
  const links = connectivityOf(around);
  const told = describeCut(links, report);
  const cut: ReportedFinding | null = told && {
    kind: null,
    level: 'caution',
    node: null,
    ...told,
    topic: 'cut',
    next: encodeAdvice('heal'),
  };
  const shards = report.shards.map((shard, i) =>
    judgeShard(shard, i, { ...around, links, options: report.options }, cut),
  );
  const [only] = shards;
  if (around.phase !== 'ready')
    return { level: 'caution', summary: around.phase, facts, notes, noteDetails, shards };
  const { level, summary } = shards.length === 1 ? only! : judgeTogether(report.summary, shards, cut);
  // Replication can work well again after it has lost writes, or may have. That is still not good.
  const losses = noteDetails.filter(({ topic }) => topic === 'lost-writes' || topic === 'writes-at-risk');
  return {
    level: worstOf([level, losses.length > 0 ? 'caution' : 'good']),
    summary: [summary, ...losses.map(({ text, brief }) => brief ?? text)].join('; '),
    facts,
    notes,
    noteDetails,
    shards,
  };
}

/**
 * Combines the findings of several shards. A cut is the same for all of them, so the summary has it only once, before
 * the problems of each shard.
 */
function judgeTogether(
  whenGood: string,
  shards: readonly ShardHealth[],
  cut: ReportedFinding | null,
): Pick<HealthView, 'level' | 'summary'> {
  const cuts = cut === null ? [] : [cut.text];
  const others = shards.map(({ shard, findings }) => {
    const found = findings.filter((one) => one !== cut);
    return { shard, found, level: worstOf(found.map((one) => one.level)) };
  });
  const level = worstOf(others.map((one) => one.level));
  if (level === 'good')
    return { level: cut === null ? 'good' : 'caution', summary: [whenGood, ...cuts].join('; ') };
  const told = others.flatMap((one) =>
    one.level === level ? [`shard ${one.shard}: ${summarize(one.found, level)}`] : [],
  );
  return { level, summary: [...cuts, ...told].join(' · ') };
}

/** The worst state of the contents in any shard. */
export function worstContents(report: ClusterReport): Agreement {
  const states = report.shards.map(({ contents }) => contents);
  const worst = (['diverged', 'forked', 'unknown', 'behind'] as const).find((state) =>
    states.includes(state),
  );
  return worst ?? 'equal';
}

function judgeShard(
  report: ShardReport,
  shard: number,
  around: Surroundings & WriteSurroundings,
  cut: ReportedFinding | null,
): ShardHealth {
  // Nodes are sorted by the number of writes that they lack, the largest first. An unknown number counts as the
  // largest.
  const lack = ({ replicas }: NodeView): number => replicas[shard]!.behind ?? Number.MAX_SAFE_INTEGER;
  const nodes = around.nodes.toSorted((a, b) => lack(b) - lack(a));
  const ofNodes = nodes.flatMap((node): readonly ReportedFinding[] => {
    const own = report.findings.filter((one) => one.node === node.id);
    const trouble = processTrouble(node, shard);
    // The mode may know the command that helps a halted replica.
    const halt = trouble === null ? own.find(({ isHalt }) => isHalt) : undefined;
    const { next = null, manualFix } = halt ?? {};
    const text = trouble ?? node.replicas[shard]!.stopped;
    const kind = node.isSilent === true ? 'silent' : null;
    const found =
      text === null
        ? own.map((one) => markIntended(one, around))
        : [{ level: 'caution', text, kind, next, manualFix } as const];
    return found.map((one) => ({ ...one, node: node.id, text: `${node.id} ${one.text}` }));
  });
  const silentWriters = findSilentWriters(report, around.nodes);
  const ofShard = report.findings.filter(
    (one) => one.node === null && !presumesDeath(one, silentWriters, around.nodes),
  );
  const hasOutage = ofShard.some(({ outage }) => outage !== undefined);
  const blocked = hasOutage || silentWriters.length > 0 ? null : findBlockedWrites(report, around);
  const findings = [
    ...(blocked === null ? [] : [blocked]),
    ...ofShard,
    ...(cut === null ? [] : [cut]),
    ...ofNodes,
  ].toSorted((a, b) => levels.indexOf(a.level) - levels.indexOf(b.level));
  const level = worstOf(findings.map((one) => one.level));
  const summary = level === 'good' ? report.summary : summarize(findings, level);
  const { summary: _, findings: __, missing: ___, replicas: ____, ...told } = report;
  // All shards share the one object of a cut.
  const filled = findings.map((one) => (one === cut ? cut : viewFinding(one)));
  return { ...told, silentWriters, shard, level, summary, findings: filled };
}

/** A backlog that the user has asked for must not read like a stall. */
function markIntended(finding: ReportedFinding, around: Surroundings): ReportedFinding {
  const fault = around.faults.find(({ lag }) => lag?.nodes.includes(finding.node!));
  const params = fault && paramsOf(fault, around);
  return params?.kind === 'lag' && finding.topic === 'behind'
    ? { ...finding, text: `${finding.text} (${labelLag(params)})` }
    : finding;
}

/** A snapshot always has `kind`, so that an expression can ask for it. */
function viewFinding(reported: ReportedFinding): HealthFinding {
  const { isHalt: _, manualFix, ...finding } = reported;
  return { kind: null, ...finding, ...(manualFix !== undefined && { manualFix }) };
}

/** Good findings come first. If the level is `bad`, they are left out. */
function summarize(findings: readonly HealthFinding[], level: HealthFinding['level']): string {
  const good = level === 'bad' ? [] : findings.filter((one) => one.level === 'good');
  const wrong = fewFindings(findings, 4).filter((one) => one.level !== 'good');
  return [...good, ...wrong].map(({ text }) => text).join('; ');
}

function worstOf(found: readonly HealthFinding['level'][]): HealthFinding['level'] {
  return levels.find((level) => found.includes(level)) ?? 'good';
}

/** The problem of a node's process, as a clause without the node's name; null if the process runs and answers. */
function processTrouble(node: NodeView, shard: number): string | null {
  const { state, endedBy, replicas } = node;
  if (endedBy !== null) return `was shut down (${endedBy})`;
  if (state !== 'running') return `is ${state}`;
  return replicas[shard]!.role === null ? describeSilence(node) : null;
}

/** Says which nodes cannot reach each other because of the faults in force; null if there are none. */
function describeCut({ groups, oneWay, apart }: Connectivity, { shards }: ClusterReport): HealthNote | null {
  if (groups.length > 1)
    return {
      text: `cut into ${groups.map((ids) => `{${someOf(ids)}}`).join(', ')}`,
      brief: 'the network is cut',
    };
  const writers = new Set(shards.flatMap((shard) => shard.writers));
  if (apart.length > 0) return { text: apartText(apart, writers.size === 1 ? [...writers][0]! : null) };
  const [first, ...more] = oneWay;
  if (first === undefined) return null;
  const others =
    more.length === 0
      ? ''
      : `, and ${count(more.length, 'more link')} ${more.length === 1 ? 'is' : 'are'} cut in one direction`;
  return { text: `${first[1]} hears nothing from ${first[0]}${others}` };
}

/** If a single node takes all writes, the text names the nodes that it cannot reach, and no other pairs. */
function apartText(apart: Connectivity['apart'], leader: NodeId | null): string {
  const unreached = apart.flatMap(([a, b]) => (a === leader ? [b] : b === leader ? [a] : []));
  if (unreached.length > 0)
    return `${someOf(unreached)} ${unreached.length === 1 ? 'is' : 'are'} cut off from ${leader}`;
  const [[a, b], ...more] = apart as [Connectivity['apart'][number], ...Connectivity['apart']];
  return `${a} and ${b} are cut off from each other${more.length === 0 ? '' : `, and ${count(more.length, 'more pair')}`}`;
}
