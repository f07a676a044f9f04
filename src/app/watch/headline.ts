import type { ClusterDiff } from '../../cluster/client/diff-cluster.ts';
import { fewFindings } from '../../model/findings.ts';
import { listNotes, type NodeView } from '../../model/snapshot.ts';
import { count } from '../../lib/text.ts';
import { shortDuration } from '../../lib/duration.ts';
import { ordinaryLagMs, type HealthFinding, type HealthNote } from '../../replication/status/observer.ts';
import { followersText } from '../../replication/single-leader/observer/shard-report.ts';
import type { HeadlineProps } from './components/headline.tsx';
import { hasSteadyWrites } from './history.ts';
import { isSlow } from './node-words.ts';
import { isOrdinaryLag } from './ordinary-lag.ts';
import { fitFindings, sortByHarm, type FittedFindings, type News } from './worst-news.ts';
import { safe, type Paint } from '../text/line.ts';
import type { Scene } from './scene.ts';

const levels = ['bad', 'caution', 'good'] as const;

/**
 * The first line of every frame: the findings of the supervisor, and findings that only the screen has, such as the
 * keys that differ. The worst findings come first.
 */
export function headline(scene: Scene, columns: number): HeadlineProps {
  const { glyphs } = scene;
  const findings = findingsOf(scene);
  const level = levels.find((one) => findings.some((finding) => finding.level === one))!;
  const paint: Paint = level === 'bad' ? 'alarm' : level;
  const mark = { good: glyphs.ok, caution: glyphs.warn, bad: glyphs.down }[level];
  return { paint, text: `${mark} ${fitHeadline(findings, columns, scene).line} ` };
}

/** The problems that the first line does not show in full: it counts them, shortens them, or joins their nodes. */
export function listHiddenFindings(scene: Scene, columns: number): readonly News[] {
  const { texts } = fitHeadline(findingsOf(scene), columns, scene);
  return findingsOf(scene, 'each-node').filter(
    ({ level, text }) => level !== 'good' && !texts.includes(text),
  );
}

/** The sign of the level and three blanks take four cells. */
function fitHeadline(findings: readonly News[], columns: number, { glyphs }: Scene): FittedFindings {
  return fitFindings(findings, columns - 4, ` ${glyphs.dot} `, glyphs.more);
}

/** Whether the problems of many nodes are joined into one finding, such as "5 more nodes have problems". */
type Detail = 'few-nodes' | 'each-node';

/** The findings for the first line. There is always at least one. */
export function findingsOf(scene: Scene, detail: Detail = 'few-nodes'): readonly News[] {
  const { snapshot } = scene;
  const { health } = scene.whole;
  if (scene.silentMs !== null) {
    const silentS = Math.round(scene.silentMs / 1000);
    const brief = `NO ANSWER from the supervisor for ${silentS}s`;
    return [{ level: 'bad', text: `${brief}: this screen is old`, brief }];
  }
  if (snapshot.phase !== 'ready') return [{ level: 'caution', text: health.summary }];
  const notes = [
    ...describeLosses(scene),
    ...[slowText(scene), waitingText(scene)].flatMap((text) => (text === null ? [] : { text })),
    ...listNotes(scene.whole).filter(({ isRoutine }) => isRoutine !== true),
  ];
  const more = notes.map((note): News => ({ ...note, level: 'caution' }));
  const all = [...findOutage(scene), ...listShardFindings(scene, detail), ...more];
  if (all.some(({ level }) => level !== 'good')) return sortByHarm(all);
  // The summary would name an ordinary lag, and under writes it would change with each snapshot.
  const keepsUp =
    scene.kind.descriptor.leaderPer === 'shard' && (health.level !== 'good' || hasSteadyWrites(scene));
  const texts = keepsUp
    ? [...all.map(({ text }) => text), followersText(snapshot.nodes.length, true)]
    : [health.summary];
  return [{ level: 'good', text: texts.join(', ') }];
}

/** The picture knows some lost writes that a snapshot does not count, such as those of a real engine. */
function describeLosses({ observed, whole: { health } }: Scene): readonly HealthNote[] {
  const lost = observed?.now.operations.filter(({ isLost }) => isLost).length ?? 0;
  const isCounted =
    'lost' in health.facts || health.noteDetails?.some(({ lostAtLeast }) => lostAtLeast !== undefined);
  if (lost === 0 || isCounted === true) return [];
  return [
    {
      text: `at least ${count(lost, 'acknowledged write')} ${lost === 1 ? 'is' : 'are'} lost`,
      topic: 'lost-writes',
    },
  ];
}

function isOut({ state }: NodeView): boolean {
  return state !== 'running' && state !== 'starting';
}

/** If no node is left, the finding of a mode may only say that there is no leader. */
function findOutage({ snapshot: { nodes, health } }: Scene): readonly News[] {
  const isTold = health.shards[0]!.findings.some(({ topic }) => topic === 'no-node');
  return nodes.every(isOut) && !isTold
    ? [{ level: 'bad', text: 'no node is running', topic: 'no-node' }]
    : [];
}

/** If many nodes are down, their number says more than the names of the first two. */
function joinDownNodes(
  findings: readonly HealthFinding[],
  { snapshot: { nodes } }: Scene,
): readonly HealthFinding[] {
  const down = nodes.filter(isOut);
  if (down.length < 3) return findings;
  const states = [...new Set(down.map(({ state }) => state))].join(' or ');
  const text = `${down.length === nodes.length ? 'all' : `${down.length} of`} ${nodes.length} nodes are ${states}`;
  const others = findings.filter(({ node }) => !down.some(({ id }) => id === node));
  return [{ level: 'caution', node: null, text, next: null }, ...others];
}

/** The views show only the first shard, so a finding names its shard unless all shards have it. */
function listShardFindings(scene: Scene, detail: Detail): readonly News[] {
  const all = scene.whole.health.shards.map(({ shard, findings }) => {
    const news = findings.filter((one) => !isOrdinaryLag(one, shard, scene.whole, scene.kind));
    return detail === 'each-node' ? news : fewFindings(sortByHarm(joinDownNodes(news, scene)), 2);
  });
  return all.flatMap((findings, shard) =>
    findings.flatMap((finding) => {
      const { text, topic, brief = topic === 'diverged' ? text : undefined } = finding;
      const isCommon = all.every((others) => others.some((one) => one.text === text));
      if (isCommon && shard > 0) return [];
      const told = (topic === 'diverged' && shard === 0 ? divergedText(scene) : null) ?? safe(text, false);
      const prefix = isCommon ? '' : `shard ${shard}: `;
      return {
        ...finding,
        text: prefix + told,
        ...(brief !== undefined && { brief: prefix + safe(brief, false) }),
      };
    }),
  );
}

/**
 * Describes the first key that differs at the same position; null if there is none, or if the contents were not read.
 */
function divergedText({ diff, ascii }: Scene): string | null {
  const found = diff.kind === 'read' ? firstDiverged(diff.diff) : null;
  if (found === null) return null;
  const value = (text: unknown): string => (text === null ? 'nothing' : JSON.stringify(text));
  const { key, reference, node } = found.key;
  return `diverged: ${safe(JSON.stringify(key), ascii)} is ${safe(value(node), ascii)} on ${found.node}, ${safe(value(reference), ascii)} on ${found.against}${found.more}`;
}

/** Leaves out nodes with a forked log, because the supervisor reports the fork as a finding of its own. */
function firstDiverged({ reference, nodes }: ClusterDiff) {
  const all = nodes.flatMap((node) => {
    if (node.state !== 'diverged' || node.forked) return [];
    return node.keys.filter(({ state }) => state === 'diverged').map((key) => ({ node: node.node, key }));
  });
  const [first] = all;
  if (first === undefined || reference === null) return null;
  const more = all.length > 1 ? `, and ${all.length - 1} more` : '';
  return { ...first, against: reference.node, more };
}

function slowText(scene: Scene): string | null {
  const { snapshot, glyphs } = scene;
  const [first, ...more] = snapshot.links.filter((link) => isSlow(link, scene));
  if (first === undefined) return null;
  if (more.length > 0) return `${more.length + 1} links are slow`;
  return `${first.from}${glyphs.arrow}${first.to} is slow${first.delayMs > 0 ? `: ${shortDuration(first.delayMs)}` : ''}`;
}

/** A synchronous write always waits for a moment, which is no news. */
function waitingText({ snapshot: { nodes, faults } }: Scene): string | null {
  const isOrdinary = ({ role, waiting }: NodeView): boolean =>
    role !== null && (waiting.oldestMs ?? 0) < ordinaryLagMs;
  if (faults.length === 0 && nodes.every(isOrdinary)) return null;
  const pending = nodes.reduce((sum, node) => sum + (node.pending ?? 0), 0);
  return pending > 0
    ? `${count(pending, 'write')} ${pending === 1 ? 'waits' : 'wait'} for other replicas`
    : null;
}
