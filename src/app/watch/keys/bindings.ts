import { listShardsWithoutLeader } from '../../../model/shard-view.ts';
import { viewNames, type ViewName } from '../../text/view-names.ts';
import { offerRead, offerWrite, readAgain } from './client-keys.ts';
import { hasSteadyWrites } from '../history.ts';
import type { Scene } from '../scene.ts';
import { isMapDashboard, isSelectionHidden, selectedView, visibleNodes } from '../selection.ts';
import type { Pressed, ViewState } from '../view-state.ts';
import type { ModeDescriptor } from '../../../replication/mode.ts';

/** A key, or several keys with the same effect. The footer, the help and the handling of keys use these rows. */
export interface Key {
  /** The names from `app.ts`: `x`, `up`, `ctrl-c`. */
  readonly keys: readonly string[];
  readonly group: keyof typeof keyGroups;
  /** The description in the help. */
  readonly does: string;
  /** The word in the footer. If the footer is too narrow, the last rows are left out. */
  readonly footer?: string;
  /** The key stays in a narrow footer, and others give way. */
  readonly isEssential?: true;
  /** The keys in the footer, if the row stands there for its opposite too. */
  readonly label?: string;
  /** The key works only in modes where one node takes the writes. */
  readonly isForLeader?: true;
  press(scene: Scene): Pressed;
}

export const keyGroups = {
  time: 'The replay',
  client: 'Write and read (the arrow keys select a node)',
  network: 'The network',
  node: 'The selected node',
  look: 'Views',
  screen: 'The screen',
} as const;

const run = (state: ViewState, ...words: readonly string[]): Pressed => ({
  state,
  effect: { kind: 'run', words },
});

/** Wraps an action on the selected node. If a filter hides this node, the key only shows a message. */
const seen =
  (act: (scene: Scene) => Pressed) =>
  (scene: Scene): Pressed => {
    const { state } = scene;
    if (!isSelectionHidden(scene)) return act(scene);
    const text = `the filter /${state.filter} hides ${state.selected}: select another node, or press Esc`;
    return { state: { ...state, said: { level: 'caution', command: null, text } } };
  };

const onNode = (name: string): ((scene: Scene) => Pressed) =>
  seen(({ state }) => run(state, name, state.selected));

const startNodes = (scene: Scene): Pressed => {
  const { state } = scene;
  const isDown = ['killed', 'stopped'].includes(selectedView(scene)?.state ?? '');
  return isDown ? run(state, 'start', state.selected) : run(state, 'start');
};

const ask = (state: ViewState, question: string, words: readonly string[]): Pressed => ({
  state: { ...state, input: { kind: 'ask', question, words } },
});

const prompt = (state: ViewState, suggestion: string): Pressed => ({
  state: { ...state, input: { kind: 'command', suggestion } },
});

const show = (state: ViewState, view: ViewName): Pressed => ({
  state: { ...state, view, zoomed: false, scroll: 0, said: null },
});

const turn = ({ state }: Scene, by: number): Pressed => {
  const at = viewNames.indexOf(state.view);
  return show(state, viewNames[(at + by + viewNames.length) % viewNames.length]!);
};

/** Shows the other form of the map. If that is the form which the writes call for, the map follows them again. */
const switchMap = (scene: Scene): Pressed => {
  const { state } = scene;
  const wantsDashboard = state.view !== 'map' || !isMapDashboard(scene);
  const chosen = wantsDashboard ? 'dashboard' : 'boxes';
  return show({ ...state, map: wantsDashboard === hasSteadyWrites(scene) ? null : chosen }, 'map');
};

const select = (scene: Scene, by: number): Pressed => {
  const { state } = scene;
  const ids = visibleNodes(scene).map(({ id }) => id);
  const from = ids.indexOf(state.selected);
  const at = from < 0 ? 0 : Math.min(Math.max(from + by, 0), ids.length - 1);
  return { state: { ...state, selected: ids[at] ?? state.selected } };
};

/** Scrolls a list, or moves the selection in other views. The list of events scrolls from its end. */
const move = (scene: Scene, by: number): Pressed => {
  const { state } = scene;
  const isEvents = state.view === 'events' && !state.zoomed;
  const scrolls = state.zoomed || (!scene.small && (state.view === 'keys' || isEvents));
  if (!scrolls) return select(scene, by);
  return { state: { ...state, scroll: Math.max(0, state.scroll + (isEvents ? -by : by)) } };
};

const viewWords: Readonly<Record<ViewName, string>> = {
  overview: 'overview: a line for each node, then faults and events',
  links: 'links: which nodes reach each other, and what faults hold back',
  keys: 'keys: their values, first those that differ between the nodes',
  events: 'events, with a column for each node',
  map: 'map: a picture of clients, nodes, values and links; under steady writes, a dashboard of the lag',
};

const pageRows = 10;
const farRows = 1_000_000;

export const keyBindings: readonly Key[] = [
  {
    keys: ['w'],
    group: 'client',
    does: 'write at the selected node: Enter takes the suggestion',
    footer: 'write',
    press: seen(offerWrite),
  },
  {
    keys: ['v'],
    group: 'client',
    does: 'read the value of the last key at the selected node',
    footer: 'read',
    press: seen(readAgain),
  },
  {
    keys: ['V'],
    group: 'client',
    does: 'read there, but first edit the key or add options',
    press: seen(offerRead),
  },
  {
    keys: ['l'],
    group: 'client',
    does: 'start a load whose reads can be stale, or stop the load that runs',
    footer: 'load',
    press: ({ state }) => ({ state, effect: { kind: 'toggle-load' } }),
  },
  {
    keys: ['x'],
    group: 'node',
    does: 'kill it (SIGKILL): its messages in flight are lost; asks first',
    footer: 'kill',
    isEssential: true,
    press: seen(({ state }) =>
      ask(state, `kill ${state.selected}, as if its machine failed?`, ['kill', state.selected]),
    ),
  },
  {
    keys: ['s'],
    group: 'node',
    does: 'start it; if it runs, start all nodes that are down',
    footer: 'start',
    isEssential: true,
    press: seen(startNodes),
  },
  {
    keys: ['i'],
    group: 'network',
    does: 'isolate: cut the selected node off from the others',
    footer: 'cut off',
    press: onNode('isolate'),
  },
  {
    keys: ['h'],
    group: 'network',
    does: 'heal all faults',
    footer: 'heal',
    isEssential: true,
    press: ({ state }) => run(state, 'heal'),
  },
  {
    keys: [':'],
    group: 'client',
    does: 'run any replab command, such as `put x 1`',
    footer: 'cmd',
    isEssential: true,
    press: ({ state }) => prompt(state, ''),
  },
  {
    keys: ['m'],
    group: 'node',
    does: 'promote it to the leader of a new epoch; asks if entries would be lost',
    footer: 'promote',
    isForLeader: true,
    press: seen(({ state, whole }) => {
      // The picture is that of shard 0, so the user has to confirm any other choice.
      const vacant = listShardsWithoutLeader(whole);
      if (vacant.every((shard) => shard === 0)) return run(state, 'promote', state.selected);
      return prompt(state, `promote ${state.selected} --shard ${vacant[0]}`);
    }),
  },
  {
    keys: ['p'],
    group: 'network',
    does: 'partition: type the groups; the suggestion separates the selected node',
    footer: 'partition',
    isEssential: true,
    press: seen(({ state, snapshot }) =>
      prompt(state, `partition ${groupsFor(state.selected, snapshot.nodes)}`),
    ),
  },
  {
    keys: ['z'],
    group: 'node',
    does: 'freeze it (SIGSTOP), or let it continue',
    footer: 'freeze',
    press: (scene) => onNode(selectedView(scene)?.state === 'paused' ? 'resume' : 'pause')(scene),
  },
  {
    keys: ['c'],
    group: 'network',
    does: 'cut one direction: type FROM:TO',
    press: seen(({ state }) => prompt(state, `cut ${state.selected}:`)),
  },
  {
    keys: ['t'],
    group: 'node',
    does: 'shut it down in order',
    press: onNode('stop'),
  },
  { keys: ['r'], group: 'node', does: 'restart it', press: onNode('restart') },
  {
    keys: ['enter'],
    group: 'look',
    does: 'show all details of the selected node; Esc goes back',
    footer: 'zoom',
    press: seen(({ state }) => ({ state: { ...state, zoomed: true, scroll: 0, said: null } })),
  },
  {
    keys: ['/'],
    group: 'look',
    does: 'show only the lines that contain a text',
    footer: 'filter',
    press: ({ state }) => ({ state: { ...state, input: { kind: 'filter', before: state.filter } } }),
  },
  {
    keys: ['space'],
    group: 'look',
    does: 'hold the screen still, to read or copy it; the cluster goes on',
    footer: 'hold',
    press: ({ state }) => ({ state: { ...state, paused: !state.paused } }),
  },
  ...viewNames.map((view, i): Key => ({
    keys: [String(i + 1)],
    group: 'look',
    does: viewWords[view],
    press: ({ state }) => show(state, view),
  })),
  {
    keys: ['d'],
    group: 'look',
    does: 'switch the map between the dashboard and the boxes with values',
    press: switchMap,
  },
  { keys: ['tab'], group: 'look', does: 'the next view', press: (scene) => turn(scene, 1) },
  { keys: ['shift-tab'], group: 'look', does: 'the previous view', press: (scene) => turn(scene, -1) },
  {
    keys: ['up', 'k'],
    group: 'look',
    does: 'the previous node, or one line up',
    press: (scene) => move(scene, -1),
  },
  {
    keys: ['down', 'j'],
    group: 'look',
    does: 'the next node, or one line down',
    press: (scene) => move(scene, 1),
  },
  {
    keys: ['left'],
    group: 'look',
    does: 'the previous node, also in lists',
    press: (scene) => select(scene, -1),
  },
  {
    keys: ['right'],
    group: 'look',
    does: 'the next node, also in lists',
    press: (scene) => select(scene, 1),
  },
  { keys: ['pageup'], group: 'look', does: 'a page up', press: (scene) => move(scene, -pageRows) },
  { keys: ['pagedown'], group: 'look', does: 'a page down', press: (scene) => move(scene, pageRows) },
  { keys: ['home', 'g'], group: 'look', does: 'to the beginning', press: (scene) => move(scene, -farRows) },
  { keys: ['end', 'G'], group: 'look', does: 'to the end', press: (scene) => move(scene, farRows) },
  {
    keys: ['esc'],
    group: 'screen',
    does: 'go back from a node, a filter or a message',
    press: ({ state }) => ({
      state: state.zoomed
        ? { ...state, zoomed: false, scroll: 0 }
        : { ...state, filter: '', said: null, paused: false },
    }),
  },
  {
    keys: ['ctrl-l'],
    group: 'screen',
    does: 'draw the screen again',
    press: ({ state }) => ({ state, effect: { kind: 'redraw' } }),
  },
  {
    keys: ['ctrl-z'],
    group: 'screen',
    does: 'suspend; `fg` continues',
    press: ({ state }) => ({ state, effect: { kind: 'suspend' } }),
  },
  {
    keys: ['Q'],
    group: 'screen',
    does: 'end the cluster and remove its data; asks first',
    press: ({ state, snapshot }) => ask(state, `end ${snapshot.cluster}, and remove its data?`, ['down']),
  },
  {
    keys: ['ctrl-c'],
    group: 'screen',
    does: 'leave, with exit code 130',
    press: ({ state }) => ({ state, effect: { kind: 'interrupt' } }),
  },
];

/** The keys that work in a cluster of this mode. */
export function keysFor({ leaderPer }: ModeDescriptor): readonly Key[] {
  return leaderPer === 'shard' ? keyBindings : keyBindings.filter(({ isForLeader }) => !isForLeader);
}

/** The keys that are always in the footer. */
export const lastKeys: readonly Key[] = [
  {
    keys: ['?'],
    group: 'screen',
    does: 'this help',
    footer: 'help',
    press: ({ state }) => ({ state: { ...state, input: { kind: 'help' }, scroll: 0 } }),
  },
  {
    keys: ['q'],
    group: 'screen',
    does: 'leave; the cluster goes on',
    footer: 'leave',
    press: ({ state }) => ({ state, effect: { kind: 'leave' } }),
  },
];

/** The groups of a partition between the selected node and all others. */
function groupsFor(selected: string, nodes: readonly { readonly id: string }[]): string {
  const others = nodes.filter(({ id }) => id !== selected).map(({ id }) => id);
  return `${selected}/${others.join(',')}`;
}
