import { runAtNode } from './client-keys.ts';
import type { Key } from './bindings.ts';
import type { LineEditor } from './line-editor.ts';
import { findKeys } from '../replay/keys.ts';
import type { Scene } from '../scene.ts';
import { isSelectionHidden, visibleNodes } from '../selection.ts';
import type { Pressed, ViewState } from '../view-state.ts';
import { readCommandLine } from '../../cli/read-line.ts';
import { respellNames } from '../../commands/respell-names.ts';

/** Commands and filters each have their own history. */
export type Editors = Readonly<Record<'command' | 'filter', LineEditor>>;

function findKey(scene: Scene, name: string): Key | undefined {
  const { main, last } = findKeys(scene);
  return [...main, ...last].find(({ keys }) => keys.includes(name));
}

/**
 * Returns the state after a key press. `name`: the typed character, or the name of a special key. While the user types
 * a text, letters have no other meaning, so that a filter cannot kill a node.
 */
export function press(scene: Scene, name: string, editors: Editors): Pressed {
  const pressed = pressedAnywhere(scene, name, editors);
  const { input, filter } = pressed.state;
  if (scene.state.input.kind === 'keys') {
    if (input.kind === 'command') editors.command.reset(input.suggestion);
    if (input.kind === 'filter') editors.filter.reset(filter);
  }
  return { ...pressed, state: withSelection(scene, pressed.state) };
}

/** If a new filter hides the selected node, selects the first node that it leaves. */
function withSelection(scene: Scene, state: ViewState): ViewState {
  if (state.filter === scene.state.filter) return state;
  const now: Scene = { ...scene, state };
  const [first] = visibleNodes(now);
  return first !== undefined && isSelectionHidden(now) ? { ...state, selected: first.id } : state;
}

function pressedAnywhere(scene: Scene, name: string, editors: Editors): Pressed {
  const { state } = scene;
  const { input } = state;
  const closed: ViewState = { ...state, input: { kind: 'keys' } };
  if (name === 'ctrl-c' || name === 'ctrl-z' || name === 'ctrl-l') return findKey(scene, name)!.press(scene);
  switch (input.kind) {
    case 'help':
      return scrolledHelp(state, name);
    case 'ask': {
      const { words } = input;
      if (name === 'y' || name === 'Y') return { state: closed, effect: { kind: 'run', words } };
      return name === 'n' || name === 'N' || name === 'esc' || name === 'q' ? { state: closed } : { state };
    }
    case 'filter':
      if (name === 'enter') return { state: { ...closed, filter: editors.filter.take() } };
      if (name === 'esc') return { state: { ...closed, filter: input.before } };
      editors.filter.press(name);
      return { state: withFilter(state, editors.filter.text) };
    case 'command':
      if (name === 'enter') return submitted(scene, editors.command.take(), input.at);
      if (name === 'esc') return { state: closed };
      if (name === 'tab') return { state, effect: { kind: 'complete' } };
      editors.command.press(name);
      return { state };
    case 'keys':
      return findKey(scene, name)?.press(scene) ?? { state };
  }
}

/** Adds pasted text to the text that the user types, as one line. Ignores it when no text is typed. */
export function paste(scene: Scene, text: string, editors: Editors): ViewState {
  const { state } = scene;
  const { kind } = state.input;
  if (kind === 'command' || kind === 'filter') editors[kind].insert(text);
  return kind === 'filter' ? withSelection(scene, withFilter(state, editors.filter.text)) : state;
}

function withFilter(state: ViewState, filter: string): ViewState {
  return filter === state.filter ? state : { ...state, filter, scroll: 0 };
}

function submitted(scene: Scene, text: string, at: string | undefined): Pressed {
  const { state } = scene;
  const after: ViewState = { ...state, input: { kind: 'keys' } };
  const read = readCommandLine(text);
  if ('why' in read) return { state: { ...after, said: { level: 'bad', command: text, text: read.why } } };
  const line = respellNames(read.words);
  if (line.length === 0) return { state: after };
  if (line.length === 1 && line[0] === 'help') return findKey(scene, '?')!.press({ ...scene, state: after });
  return runAtNode(after, line, at);
}

const far = 1_000_000;
const helpScrolls: Readonly<Record<string, number>> = {
  up: -1,
  k: -1,
  down: 1,
  j: 1,
  pageup: -10,
  pagedown: 10,
  home: -far,
  g: -far,
  end: far,
  G: far,
};

function scrolledHelp(state: ViewState, name: string): Pressed {
  const by = helpScrolls[name];
  if (by !== undefined) return { state: { ...state, scroll: Math.max(0, state.scroll + by) } };
  const leaves = ['esc', '?', 'q', 'enter', 'space'].includes(name);
  return { state: leaves ? { ...state, input: { kind: 'keys' }, scroll: 0 } : state };
}
