import { screenColumnsOf } from '../text/replica-columns.ts';
import { viewNames } from '../text/view-names.ts';
import { describeBytes } from '../../lib/size.ts';
import { count } from '../../lib/text.ts';
import { listClientOptions } from './keys/client-keys.ts';
import type { BodyProps } from './components/body.tsx';
import type { FooterProps } from './components/footer.tsx';
import type { HeadlineProps } from './components/headline.tsx';
import type { PromptProps } from './components/prompt.tsx';
import type { Display } from './components/screen.tsx';
import type { TabsProps } from './components/tabs.tsx';
import { dashboardView } from './dashboard/dashboard.ts';
import { headline } from './headline.ts';
import { hasSteadyWrites } from './history.ts';
import { widthOfKeys, type KeyHint } from './keys/key-hints.ts';
import type { Key } from './keys/bindings.ts';
import { justify, lineText, safe, widthOfLine, wrapLine, type Line, type Span } from '../text/line.ts';
import { cellOf, lateWord, roleOf } from './node-words.ts';
import { findKeys } from './replay/keys.ts';
import { describeSkip, drawPlayback } from './replay/playback-lines.ts';
import type { Scene, Size } from './scene.ts';
import { showsDashboard, visibleNodes, windowAround } from './selection.ts';
import { body, type View, type ViewBody } from './view.ts';
import type { InputMode, Said } from './view-state.ts';
import { helpView, keyLabel } from './views/help.ts';
import { nodeView } from './views/node.ts';
import { views } from './views/views.ts';
import { countsBytes, isRateMeasured, writesPerSecond } from './write-history.ts';
import { listDatabase } from '../text/status-text.ts';
import { decodeAdvice, encodeAdvice, formatAdvice } from '../../lib/advice.ts';

/** The data of the components in `WatchScreen`, from top to bottom. A part that is null or empty takes no row. */
export interface WatchFrame {
  readonly display: Display;
  readonly headline: HeadlineProps;
  /** The name of the cluster, its size and its settings. */
  readonly facts: readonly Line[];
  readonly tabs: TabsProps | null;
  readonly body: BodyProps;
  /** The position of a replay, and a question or the answer to a command. */
  readonly messages: readonly Line[];
  readonly prompt: PromptProps | null;
  readonly caption: readonly Line[];
  readonly footer: FooterProps | null;
}

/** The smallest size for tables. A smaller screen has one line for each node. */
const minSize: Size = { columns: 60, rows: 15 };

export function isSmall({ columns, rows }: Size): boolean {
  return columns < minSize.columns || rows < minSize.rows;
}

/** Chooses the content of each part of the screen. The view gets the rows that the other parts leave. */
export function frameOf(
  scene: Scene,
  size: Size,
): Pick<ViewBody, 'scrollMax' | 'buckets'> & { readonly frame: WatchFrame } {
  const { columns, rows } = size;
  const { small, glyphs, ascii, state, typed } = scene;
  const bottom = bottomOf(scene, size);
  const { messages, prompt, caption, footer } = bottom;

  const topRows = small ? 1 : 3;
  const bottomRows = messages.length + caption.length + Number(prompt !== null) + Number(footer !== null);
  const height = Math.max(0, rows - topRows - bottomRows);
  const { lines, scrollMax, note, buckets } =
    height > 0 ? viewOf(scene)(scene, { columns, rows: height }) : body([]);

  const frame: WatchFrame = {
    display: { size, glyphs, ascii },
    headline: headline(scene, columns),
    facts: small ? [] : [about(scene, columns)],
    tabs: small ? null : tabsOf(scene, note),
    body: { lines, height, candidates: state.input.kind === 'command' ? typed.candidates : [] },
    ...bottom,
  };
  return { frame, scrollMax, buckets };
}

/** The parts below the view. On a small screen, the prompt, the messages and the keys share the last row. */
function bottomOf(scene: Scene, size: Size): Pick<WatchFrame, 'messages' | 'prompt' | 'caption' | 'footer'> {
  const { columns } = size;
  const playback = scene.replay === undefined ? [] : drawPlayback(scene, scene.replay, columns);
  const prompt = promptOf(scene);
  const caption = captionLines(scene, columns);
  if (scene.small) {
    const footer = prompt === null ? smallFooterOf(scene, columns) : null;
    return { messages: [...playback, ...caption], prompt, caption: [], footer };
  }
  const said = prompt === null ? saidLines(scene, size) : [];
  return { messages: [...playback, ...said], prompt, caption, footer: footerOf(scene) };
}

function viewOf(scene: Scene): View {
  const { state, small } = scene;
  if (state.input.kind === 'help') return helpView;
  if (state.zoomed) return nodeView;
  if (showsDashboard(scene)) return dashboardView;
  return small ? nodeLines : views[state.view];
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

function tabsOf({ state }: Scene, note: string): TabsProps {
  const nodePage = state.zoomed ? state.selected : null;
  const page = state.input.kind === 'help' ? 'keys of this screen' : nodePage;
  // Keys also act on the selected node in views that do not list the nodes, so the tabs show its name.
  const isListed = ['map', 'overview', 'links'].includes(state.view);
  const node = page === null && !isListed ? state.selected : null;
  return {
    names: viewNames,
    selected: state.view,
    page,
    node,
    filter: state.filter,
    note,
    isHeld: state.paused,
  };
}

function promptOf({ state: { input }, typed: { text, cursor }, called }: Scene): PromptProps | null {
  if (input.kind === 'filter') return { label: '/', text, cursor };
  if (input.kind !== 'command') return null;
  const options = listClientOptions(text.trim().split(' '), input.at);
  return { label: `: ${called}`, text, cursor, suffix: options.map((word) => ` ${word}`).join('') };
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
  const said = state.said === null ? [] : saidSpans(state.said, scene.ascii);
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

/** While the shortcuts are off, the footer explains the keys that work instead. */
const inputHints: Readonly<Record<Exclude<InputMode['kind'], 'keys'>, string>> = {
  ask: 'y yes   n no',
  help: 'Up Down PgUp PgDn scroll   Home: beginning   End: end   Esc goes back',
  command: 'Enter runs it   Esc cancels   Tab completes   Up: history',
  filter: 'Enter keeps it   Esc cancels',
};

function footerOf(scene: Scene): FooterProps {
  const { kind } = scene.state.input;
  if (kind !== 'keys') return { message: [['dim', ` ${inputHints[kind]}`]] };
  const { main, last } = findKeys(scene);
  return { keys: main.flatMap(hintOf), last: last.flatMap(hintOf), isSpread: true };
}

function hintOf({ keys, label = keyLabel(keys[0]!), footer, isEssential }: Key): readonly KeyHint[] {
  return footer === undefined ? [] : [{ name: label, does: footer, isEssential: isEssential === true }];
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

/** The last row of a small screen: a question, or else the last command or the main keys, with the key that leaves. */
function smallFooterOf({ state, ascii, glyphs }: Scene, columns: number): FooterProps {
  const { input, said, zoomed, filter } = state;
  if (input.kind === 'ask') {
    const question: Line = [['alarm', ` ${safe(input.question, ascii)} `]];
    return { message: justify(question, ['y / n '], columns, glyphs.more) };
  }
  const back = { name: 'Esc', does: 'back' };
  if (input.kind === 'help') return { last: [back, { name: 'j k', does: 'scroll' }] };

  const last = [zoomed || filter !== '' ? back : { name: 'q', does: 'leave' }];
  if (said !== null) return { message: saidSpans(said, ascii), last, isSpread: true };

  const message: Line = filter === '' ? [] : [['caution', ` /${safe(filter, ascii)} `]];
  const keys = [
    { name: 'j k', does: zoomed ? 'scroll' : 'select' },
    { name: '?', does: 'help' },
  ];
  const fits = widthOfLine(message) + widthOfKeys([...keys, ...last]) <= columns;
  return fits ? { message, keys, last } : { last };
}
