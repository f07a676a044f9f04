import { keyBindings, keysFor, lastKeys, type Key } from '../keys/bindings.ts';
import type { Scene } from '../scene.ts';
import type { PlaybackMove } from './playback.ts';

function bind(
  name: string | readonly string[],
  does: string,
  move: PlaybackMove,
  more: Partial<Key> = {},
): Key {
  const press: Key['press'] = ({ state }) => ({ state, effect: { kind: 'move', move } });
  return { keys: [name].flat(), group: 'time', does, press, ...more };
}

const timeKeys: readonly Key[] = [
  bind('space', 'play or pause', { kind: 'toggle' }, { footer: 'play' }),
  bind('b', 'play in the other direction', { kind: 'reverse' }, { footer: 'reverse' }),
  bind('-', 'slower', { kind: 'speed', by: -1 }, { footer: 'speed', label: '- +' }),
  bind(['+', '='], 'faster', { kind: 'speed', by: 1 }),
  bind('n', 'pause at the next event', { kind: 'event', by: 1 }, { footer: 'event', label: 'N n' }),
  bind('N', 'pause at the previous event', { kind: 'event', by: -1 }),
  bind(']', 'pause at the next mark', { kind: 'mark', by: 1 }, { footer: 'mark', label: '[ ]' }),
  bind('[', 'pause at the previous mark', { kind: 'mark', by: -1 }),
  bind('.', 'pause at the next snapshot', { kind: 'snapshot', by: 1 }, { footer: 'step', label: ', .' }),
  bind(',', 'pause at the previous snapshot', { kind: 'snapshot', by: -1 }),
  bind('right', '1 s later', { kind: 'jump', ms: 1000 }, { footer: '1s', label: 'Left Right' }),
  bind('left', '1 s earlier', { kind: 'jump', ms: -1000 }),
  bind('>', '10 s later', { kind: 'jump', ms: 10_000 }, { footer: '10s', label: '< >' }),
  bind('<', '10 s earlier', { kind: 'jump', ms: -10_000 }),
  bind('}', '1 min later', { kind: 'jump', ms: 60_000 }),
  bind('{', '1 min earlier', { kind: 'jump', ms: -60_000 }),
  bind(
    'home',
    'to the beginning of the run',
    { kind: 'jump', ms: -Infinity },
    { footer: 'ends', label: 'Home End' },
  ),
  bind('end', 'to the end of the run', { kind: 'jump', ms: Infinity }),
  bind('w', 'skip long times in which nothing happens, or play them', { kind: 'quiet' }),
];

const taken = new Set(timeKeys.flatMap(({ keys }) => keys));
const screenKeys = new Set(['esc', 'ctrl-l', 'ctrl-z', 'ctrl-c']);
const ownWords: Readonly<Record<string, string>> = {
  3: 'keys: the operations of clients up to this time',
  g: 'to the beginning of a list',
  G: 'to the end of a list',
  q: 'leave',
};

function adaptKey(key: Key): readonly Key[] {
  const keys = key.keys.filter((name) => !taken.has(name));
  return keys.length === 0 ? [] : [{ ...key, keys, does: ownWords[keys[0]!] ?? key.does }];
}

/** A key of `watch` works in a replay only if it is named here, so a new key that changes a cluster stays out. */
const ofReplay = {
  main: [
    ...timeKeys,
    ...keyBindings
      .filter(({ group, keys }) => group === 'look' || screenKeys.has(keys[0]!))
      .flatMap(adaptKey),
  ],
  last: lastKeys.flatMap(adaptKey),
};

/** The keys that work on this screen. `last` are always in the footer. */
export function findKeys({ replay, kind }: Scene): Readonly<Record<'main' | 'last', readonly Key[]>> {
  if (replay === undefined) return { main: keysFor(kind.descriptor), last: lastKeys };
  const { main, last } = ofReplay;
  return replay.playback.isPlaying
    ? { main: main.with(0, { ...main[0]!, footer: 'pause' }), last }
    : ofReplay;
}
