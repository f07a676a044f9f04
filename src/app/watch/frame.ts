import { screenColumnsOf } from '../text/replica-columns.ts';
import { viewNames } from '../text/view-names.ts';
import { describeBytes } from '../../lib/size.ts';
import { count } from '../../lib/text.ts';
import { listClientOptions } from './client-keys.ts';
import { dashboardView } from './dashboard/dashboard.ts';
import { headline } from './headline.ts';
import { hasSteadyWrites } from './history.ts';
import type { Key } from './keys.ts';
import {
  clipLine,
  clipStart,
  justify,
  lineText,
  safe,
  widthOf,
  widthOfLine,
  wrapLine,
  type Line,
  type Span,
} from '../text/line.ts';
import { cellOf, lateWord, roleOf } from './node-words.ts';
import { findKeys } from './replay/keys.ts';
import { describeSkip, drawPlayback } from './replay/playback-lines.ts';
import type { Scene, Size } from './scene.ts';
import { showsDashboard, visibleNodes, windowAround } from './selection.ts';
import { body, type View, type ViewBody } from './view.ts';
import type { Said } from './view-state.ts';
import { helpView, keyLabel } from './views/help.ts';
import { nodeView } from './views/node.ts';
import { views } from './views/views.ts';
import { countsBytes, isRateMeasured, writesPerSecond } from './write-history.ts';
import { listDatabase } from '../text/status-text.ts';
import { decodeAdvice, encodeAdvice, formatAdvice } from '../../lib/advice.ts';

export type ScreenFrame = Omit<ViewBody, 'note'>;

/** The smallest size for tables. A smaller screen has one line for each node. */
const minSize: Size = { columns: 60, rows: 15 };

export function isSmall({ columns, rows }: Size): boolean {
  return columns < minSize.columns || rows < minSize.rows;
}

/** Makes the whole screen. The result never has more lines or columns than the screen. */
export function frameOf(scene: Scene, size: Size): ScreenFrame {
  const { columns, rows } = size;
  const { small, replay } = scene;
  const top = [headline(scene, columns), ...(small ? [] : [about(scene, columns)])];
  const bottom = [
    ...(replay === undefined ? [] : drawPlayback(scene, replay, columns)),
    ...(small ? [] : saidLines(scene, size)),
    ...captionLines(scene, columns),
    small ? smallFoot(scene, columns) : footer(scene, columns),
  ];
  const room: Size = { columns, rows: rows - top.length - bottom.length - (small ? 0 : 1) };
  const { lines, scrollMax, note, buckets } = room.rows > 0 ? viewOf(scene)(scene, room) : body([]);
  const tabs = small ? [] : [tabLine(scene, columns, note)];
  const filler = Array.from({ length: Math.max(0, room.rows - lines.length) }, (): Line => []);
  const all = [...top, ...tabs, ...lines.slice(0, Math.max(0, room.rows)), ...filler, ...bottom];
  return {
    lines: all
      .slice(0, rows)
      .map((line, i) =>
        i === 0 ? banner(line, columns, scene) : clipLine(line, columns, scene.glyphs.more),
      ),
    scrollMax,
    buckets,
  };
}

function viewOf(scene: Scene): View {
  const { state, small } = scene;
  if (state.input.kind === 'help') return helpView;
  if (state.zoomed) return nodeView;
  if (showsDashboard(scene)) return dashboardView;
  return small ? nodeLines : views[state.view];
}

/** Cuts the headline to the width of the screen. An alarm fills the whole width. */
function banner(line: Line, columns: number, { glyphs }: Scene): Line {
  const [span] = clipLine(line, columns, glyphs.more);
  if (span === undefined || typeof span === 'string' || span[0] !== 'alarm')
    return span === undefined ? [] : [span];
  return [[span[0], span[1] + ' '.repeat(Math.max(0, columns - widthOfLine([span])))]];
}

function about(scene: Scene, columns: number): Line {
  const { snapshot, nowMs, history, glyphs } = scene;
  const options = scene.kind.descriptor.fields.briefOptions?.(snapshot.options) ?? [];
  const { failovers } = snapshot.health.facts;
  const writes = writesPerSecond(history.writes, nowMs);
  const rate = countsBytes(snapshot)
    ? `log grows ${describeBytes(Math.round(writes))}/s`
    : `${count(Math.round(writes), 'write')}/s`;
  const facts = [
    ...listDatabase(scene.kind.engine),
    count(snapshot.nodes.length, 'node'),
    ...(scene.others.length === 0 ? [] : [`shard 0 of ${scene.others.length + 1}`]),
    ...(columns < 100 ? options.slice(0, 2) : options),
    ...(scene.kind.engine.printsStatus || !isRateMeasured(history.writes) ? [] : [rate]),
    ...(failovers === undefined ? [] : [count(Number(failovers), 'failover')]),
    ...describeContents(scene),
    snapshot.mode,
  ];
  const name = scene.replay === undefined ? snapshot.cluster : `REPLAY of ${snapshot.cluster}`;
  const draw = (): Line => [' ', ['bold', name], ['dim', `  ${facts.join(` ${glyphs.dot} `)}`]];
  while (facts.length > 1 && widthOfLine(draw()) > columns) facts.pop();
  return draw();
}

/** The first line already names the nodes that are behind, and the troubles of each shard. */
function describeContents(scene: Scene): readonly string[] {
  const { state } = scene.snapshot.divergence;
  if (state === 'behind' || scene.others.some(({ divergence }) => divergence.state !== state)) return [];
  // Under writes, the contents are equal in one snapshot and not comparable in the next.
  return hasSteadyWrites(scene) && (state === 'equal' || state === 'unknown') ? [] : [`contents ${state}`];
}

function tabLine({ state, glyphs }: Scene, columns: number, note: string): Line {
  const isView = state.input.kind !== 'help' && !state.zoomed;
  const tabs = viewNames.flatMap((name, i): Span[] => {
    const isThis = isView && name === state.view;
    return isThis ? [['bold', `[${i + 1} ${name}]`], ' '] : [['dim', ` ${i + 1} ${name} `], ' '];
  });
  const title: Line = isView
    ? tabs
    : [
        ['bold', state.input.kind === 'help' ? ' keys of this screen' : ` ${state.selected}`],
        ['dim', '   Esc goes back'],
      ];
  // Keys also act on the selected node in views that do not list the nodes, so these views show its name here.
  const isListed = state.zoomed || ['map', 'overview', 'links'].includes(state.view);
  const right: Span[] = [
    ...(isView && !isListed ? [['bold', `${glyphs.selected}${state.selected}`] as const, '  '] : []),
    ...(state.filter === '' ? [] : [['caution', `/${state.filter}`] as const, '  ']),
    ['dim', note],
    ...(state.paused ? ['  ', ['alarm', ' HELD: Space continues '] as const] : []),
    ' ',
  ];
  return justify(title, right, columns, glyphs.more);
}

/**
 * The input line or the question; without these, the last command and its result. It can be longer than the screen is
 * wide.
 */
function saidLine(scene: Scene, columns: number): Line {
  const { state, ascii, glyphs } = scene;
  const { input, said } = state;
  const typing = (prompt: string, text: string, options: readonly string[] = []): Line => {
    const after = options.map((word) => ` ${word}`).join('');
    const room = columns - widthOf(prompt) - 1 - (scene.small ? 0 : after.length);
    return [
      ['bold', prompt],
      clipStart(safe(text, ascii), room, glyphs.more),
      ascii ? '_' : '█',
      ...(after === '' ? [] : [['dim', after] as const]),
    ];
  };
  switch (input.kind) {
    case 'command':
      return typing(
        ` : ${scene.called} `,
        input.text,
        listClientOptions(input.text.trim().split(' '), input.at),
      );
    case 'filter':
      return typing(' / ', state.filter);
    case 'ask':
      return justify([['alarm', ` ${safe(input.question, ascii)} `]], ['y / n '], columns, glyphs.more);
    case 'help':
    case 'keys':
      return said === null ? [] : saidSpans(said, ascii);
  }
}

const maxSaidLines = 6;

/** A command's answer, on at most half of the screen, and always the advice on what to do next. */
function saidLines(scene: Scene, { columns, rows }: Size): readonly Line[] {
  const { state, glyphs } = scene;
  if (state.input.kind === 'ask') {
    const question: Line = [['alarm', ` ${safe(state.input.question, scene.ascii)} `]];
    const lines = wrapLine(question, columns - 7, maxSaidLines, glyphs.more);
    return [...lines.slice(0, -1), justify(lines.at(-1)!, ['y / n '], columns, glyphs.more)];
  }
  const said = saidLine(scene, columns);
  if (state.input.kind !== 'keys' && state.input.kind !== 'help') return [said];
  // Advice would be about a cluster of the past.
  if (scene.replay !== undefined) return [state.said === null ? describeSkip(scene.replay) : said];
  const advice = adviceOf(scene);
  if (state.said === null && advice.length === 0) return [suggestLoad(scene)];
  const whole: Line = [...said, ...advice];
  if (state.said === null || (!state.said.text.includes('\n') && widthOfLine(whole) <= columns))
    return [whole];
  const { text, level } = state.said;
  const answer = text.split('\n').map((line): Line => [' ', [level, safe(line, scene.ascii)]]);
  // A command has already folded its lines to the whole width.
  const isBeside = answer.length === 1 || widthOfLine(said) <= columns;
  const lines = (isBeside ? answer.with(0, said) : [said.slice(0, 1), ...answer])
    .flatMap((line) => wrapLine(line, columns, maxSaidLines, glyphs.more))
    .filter((line) => lineText(line).trim() !== '');
  const max = Math.floor(rows / 2);
  const cut: Line = [['dim', ` ${glyphs.more} ${count(lines.length - max + 1, 'more line')}`]];
  return [
    ...(lines.length > max ? [...lines.slice(0, max - 1), cut] : lines),
    ...(advice.length === 0 ? [] : [advice]),
  ];
}

/** Tells a new user how to get from the map of an idle cluster to the dashboard. A caption already guides the user. */
function suggestLoad(scene: Scene): Line {
  const { view, zoomed, input, caption } = scene.state;
  const showsMap = view === 'map' && !zoomed && input.kind === 'keys';
  if (!showsMap || caption !== '' || hasSteadyWrites(scene)) return [];
  return [
    ['dim', ' Press '],
    ['bold', 'l'],
    ['dim', ' to start a load, and see the replication lag on a dashboard.'],
  ];
}

function captionLines({ state, ascii, glyphs }: Scene, columns: number): readonly Line[] {
  if (state.caption === '') return [];
  return wrapLine([['point', ` ${safe(state.caption, ascii)}`]], columns, 2, glyphs.more);
}

/** The command, and the first line of its answer. */
function saidSpans({ command, level, text }: Said, ascii: boolean): Line {
  const typed: Line = command === null ? [' '] : [['bold', ` $ ${safe(command, ascii)}`], '  '];
  return [...typed, [level, safe(text.split('\n')[0]!, ascii)], '  '];
}

/** The suggested command for the first finding that is bad. No command ends a divergence, but `diff` shows what differs. */
function adviceOf({ snapshot, whole: { health }, state, called }: Scene): Line {
  const findings = health.shards.flatMap((shard) => shard.findings);
  const remedy = findings.find((one) => one.level === 'bad' && one.next !== null)?.next;
  const next = remedy ?? (findings.some(({ topic }) => topic === 'diverged') ? encodeAdvice('diff') : null);
  if (snapshot.phase !== 'ready' || next === null) return [];
  const advice = decodeAdvice(next, null);
  // The key `m` cannot give an option such as `--shard`.
  const [node] =
    advice.command === 'promote' && Object.keys(advice.flags).length === 0 ? advice.words.flat() : [];
  const key = node === undefined ? '' : node === state.selected ? ' (m)' : ` (m on ${node})`;
  return [['caution', ` next: ${formatAdvice(advice, called)}${key}`]];
}

/**
 * Shows as many keys as fit, in the order of their table. The keys for help and for leaving are always at the right.
 */
function footer(scene: Scene, columns: number): Line {
  const { state } = scene;
  const { main, last } = findKeys(scene);
  const label = (key: Key): readonly Span[] => [
    ['bold', key.label ?? keyLabel(key.keys[0]!)],
    ` ${key.footer}  `,
  ];
  const right = last.flatMap(label);
  const hints: Readonly<Partial<Record<typeof state.input.kind, string>>> = {
    ask: 'y yes   n no',
    help: 'Up Down PgUp PgDn scroll   Home: beginning   End: end   Esc goes back',
    command: 'Enter runs it   Esc cancels   Ctrl-W deletes a word',
    filter: 'Enter keeps it   Esc cancels',
  };
  const hint = hints[state.input.kind];
  if (hint !== undefined) return [['dim', ` ${hint}`]];
  const left: Span[] = [' '];
  for (const key of main) {
    if (key.footer === undefined) continue;
    const more = label(key);
    if (widthOfLine([...left, ...more, ...right]) > columns) break;
    left.push(...more);
  }
  return [...left, ' '.repeat(Math.max(0, columns - widthOfLine([...left, ...right]))), ...right];
}

const nodeLines: View = (scene, { rows }) => {
  const { state, glyphs } = scene;
  const nodes = visibleNodes(scene);
  const selected = nodes.findIndex(({ id }) => id === state.selected);
  const shown = windowAround(nodes, rows, Math.max(0, selected));
  return body(
    shown.items.map((node): Line => {
      const mark: Span = node.id === state.selected ? ['bold', glyphs.selected] : ' ';
      const last = screenColumnsOf(scene.kind.descriptor).filter(({ lasts }) => lasts);
      const facts = last.flatMap((column): readonly Span[] => ['  ', cellOf(column, node, scene)]);
      return [
        mark,
        ['bold', node.id.padEnd(4)],
        roleOf(node, scene),
        ...facts,
        ['caution', ` ${lateWord(node)}`],
      ];
    }),
  );
};

/**
 * The last line of a small screen: the text that the user types; otherwise the last command or the main keys, and the
 * key that leaves.
 */
function smallFoot(scene: Scene, columns: number): Line {
  const { state, glyphs } = scene;
  const { kind } = state.input;
  if (kind !== 'keys' && kind !== 'help') return saidLine(scene, columns);
  const hint = (key: string, does: string): readonly Span[] => [['bold', ` ${key}`], ` ${does} `];
  const [back, leave] = [hint('Esc', 'back'), hint('q', 'leave')];
  if (kind === 'help') return [...back, ...hint('j k', 'scroll')];
  const out = state.zoomed || state.filter !== '' ? back : leave;
  if (state.said !== null) return justify(saidLine(scene, columns), out, columns, glyphs.more);
  const filter: Line = state.filter === '' ? [] : [['caution', ` /${safe(state.filter, scene.ascii)} `]];
  const left: Line = [...filter, ...hint('j k', state.zoomed ? 'scroll' : 'select'), ...hint('?', 'help')];
  const whole: Line = [...left, ...out];
  return widthOfLine(whole) <= columns ? whole : out;
}
