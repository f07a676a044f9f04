import { table } from '../text/table.ts';
import { summarizeClusters, type ClusterSummary } from '../../cluster/state/attach.ts';
import { labRoots } from '../../cluster/state/lab-cluster.ts';
import { fold } from '../../lib/fold.ts';
import { count } from '../../lib/text.ts';
import { tryOr } from '../../lib/try-or.ts';
import { findStanding, isOnTour, numberInTrack, type CourseStanding } from '../labs/course/standing.ts';
import { typedAs } from '../cli/called-as.ts';
import type { HelpLayout } from '../cli/application.ts';

const introduction =
  'replab is a replication lab for your terminal. Break a cluster, learn how replication works, or test your own program against failovers.';

/** A terminal has 24 rows by default, and the next prompt needs one of them. */
const maxRows = 23;

/** Longer names are cut, so that a cluster takes one row of 80 columns. */
const nameWidth = 34;

export function readWelcome(findRoot: () => string, page: HelpLayout): string {
  return welcomeText(
    findClusters(findRoot),
    page,
    tryOr(() => findStanding(findRoot(), isOnTour(findRoot())), null),
  );
}

/**
 * The clusters of the user and of running labs; null if the state directory cannot be read. It asks no supervisor, so one
 * that hangs cannot delay the answer.
 */
function findClusters(findRoot: () => string): readonly ClusterSummary[] | null {
  try {
    const root = findRoot();
    return [root, ...labRoots(root)].flatMap(summarizeClusters);
  } catch {
    return null;
  }
}

/** The text of `replab` without arguments: what it is, the clusters that run, and a command for each of its three uses. */
export function welcomeText(
  clusters: readonly ClusterSummary[] | null,
  page: HelpLayout,
  standing: CourseStanding | null = null,
): string {
  const { style, width, called } = page;
  const running = clusters?.filter(({ pid }) => pid !== null) ?? [];
  const before = [...fold(introduction, width), ''];
  const after = [
    '',
    'Try',
    ...suggestions(running, standing, page),
    '',
    ...fold(typedAs('`replab help` lists the main commands.', called), width),
  ];
  const room = maxRows - rowsOf([...before, ...after], width);
  return [
    ...before.with(0, before[0]!.replace('replab', style.bold('replab'))),
    ...(clusters === null
      ? fold(typedAs('The clusters cannot be listed: `replab ls` says why.', called), width)
      : clusterLines(running, clusters.length, room, page)),
    ...after.with(1, style.bold('Try')),
  ].join('\n');
}

/** As many running clusters as fit into `room` rows, and the number of all others. */
function clusterLines(
  running: readonly ClusterSummary[],
  total: number,
  room: number,
  { style, width, called }: HelpLayout,
): readonly string[] {
  const pointToList = (sentence: string): readonly string[] =>
    fold(typedAs(`${sentence} \`replab ls\` lists all clusters.`, called), width);
  if (total === 0) return ['No cluster is running.'];
  if (running.length === 0) return pointToList('No cluster is running.');
  const fitting = room - 1 - rowsOf(pointToList(`And ${total} more, not running.`), width);
  const shown = running.slice(0, Math.max(1, fitting));
  const others = `And ${total - shown.length} more${shown.length === running.length ? ', not running' : ''}.`;
  // A long path of the program can leave no room to name `ls`.
  const rest = fitting < 1 ? [others] : pointToList(others);
  const [, ...rows] = table(['', '', '', ''], shown.map(cellsOf), style).split('\n');
  return [
    style.bold(`${count(running.length, 'cluster')} running`),
    ...rows.map((row) => `  ${row}`),
    ...(shown.length === total ? [] : rest),
  ];
}

function cellsOf({ name, spec }: ClusterSummary): readonly string[] {
  const short = name.length > nameWidth ? `${name.slice(0, nameWidth - 3)}...` : name;
  if (spec === null) return [short];
  return [short, count(spec.nodes.length, 'node'), spec.mode, `engine ${spec.engine}`];
}

/** A command stays on one line, so that it can be copied. Its purpose stands beside it if all fit, and else below it. */
function suggestions(
  running: readonly ClusterSummary[],
  standing: CourseStanding | null,
  { width, called }: HelpLayout,
): readonly string[] {
  const rows = [
    clusterSuggestion(running),
    courseSuggestion(standing),
    ['replab init', 'test your program: set up a failover drill'] as const,
  ].map(([line, does]) => ({ line: `  ${typedAs(line, called)}`, does }));
  const column = Math.max(...rows.map(({ line }) => line.length)) + 2;
  return rows.every(({ does }) => column + does.length <= width)
    ? rows.map(({ line, does }) => `${line.padEnd(column)}${does}`)
    : rows.flatMap(({ line, does }) => [line, ...fold(does, width, 6)]);
}

function courseSuggestion(standing: CourseStanding | null): readonly [string, string] {
  if (standing === null) return ['replab lab next --tour', 'start the tour'];
  const { track, done, total, next } = standing;
  if (next === null) return ['replab lab list', `you have done all ${total} labs of the course`];
  const position = `${numberInTrack(track, next.number)} of ${total}, ${next.name}`;
  const line = track === 'tour' ? 'replab lab next --tour' : 'replab lab next';
  return [line, done === 0 ? `start the ${track}: ${position}` : `go on with ${position}`];
}

function clusterSuggestion([first]: readonly ClusterSummary[]): readonly [string, string] {
  // `-c` is needed beside other clusters, for the cluster of a lab, and if REPLAB_CLUSTER names another one.
  return first === undefined
    ? ['replab up', 'start a cluster of three nodes to break']
    : [`replab watch -c ${first.name}`, 'see this cluster live'];
}

/** The terminal wraps a line that is wider than it is, such as a command with a long path. */
function rowsOf(lines: readonly string[], width: number): number {
  return lines.reduce((sum, line) => sum + Math.max(1, Math.ceil(line.length / width)), 0);
}
