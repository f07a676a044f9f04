import type { ViewName } from '../text/view-names.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { PlaybackMove } from './replay/playback.ts';

/** The choices of the user, and the last message. */
export interface ViewState {
  readonly view: ViewName;
  /** The user's choice for the map. Null: the dashboard under steady writes, and the boxes without them. */
  readonly map: 'boxes' | 'dashboard' | null;
  readonly selected: NodeId;
  /** Shows the page of the selected node instead of the view. */
  readonly zoomed: boolean;
  /** The number of rows that are scrolled past: from the top, or from the newest event. */
  readonly scroll: number;
  readonly filter: string;
  readonly input: InputMode;
  /** The view is held; the cluster still runs. */
  readonly paused: boolean;
  readonly said: Said | null;
  /** The line that `--caption` shows above the keys; empty if there is none. */
  readonly caption: string;
  /** The last key of a command on this screen, and all values that were written. */
  readonly used: { readonly key: string | null; readonly values: readonly string[] };
}

/** The use of the keys at the moment. */
export type InputMode =
  | { readonly kind: 'keys' }
  | { readonly kind: 'help' }
  /** `before`: the filter that Esc restores. */
  | { readonly kind: 'filter'; readonly before: string }
  /** `suggestion`: the line with which the prompt opens. `at`: the node that gets the command if it reads or writes a key. */
  | { readonly kind: 'command'; readonly suggestion: string; readonly at?: NodeId }
  | { readonly kind: 'ask'; readonly question: string; readonly words: readonly string[] };

/** The message above the keys: a command as users type it, and its result. */
export interface Said {
  readonly level: 'good' | 'caution' | 'bad' | 'dim';
  readonly command: string | null;
  readonly text: string;
}

/** An action of a key that changes more than the state of the screen. */
export type KeyEffect =
  | { readonly kind: 'run'; readonly words: readonly string[] }
  | { readonly kind: 'toggle-load' }
  | { readonly kind: 'complete' }
  | { readonly kind: 'move'; readonly move: PlaybackMove }
  | { readonly kind: 'leave' }
  | { readonly kind: 'interrupt' }
  | { readonly kind: 'suspend' }
  | { readonly kind: 'redraw' };

export interface Pressed {
  readonly state: ViewState;
  readonly effect?: KeyEffect;
}

export function initialState(view: ViewName, selected: NodeId): ViewState {
  return {
    view,
    map: null,
    selected,
    zoomed: false,
    scroll: 0,
    filter: '',
    input: { kind: 'keys' },
    paused: false,
    said: null,
    caption: '',
    used: { key: null, values: [] },
  };
}
