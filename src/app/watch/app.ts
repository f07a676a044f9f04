import { Box, Transform, useApp, useInput, usePaste, type Key as InkKey } from 'ink';
import { createElement, memo, useEffect, useSyncExternalStore, type ReactElement } from 'react';

/** The source of the lines that the app shows, and the receiver of its keys. */
export abstract class ScreenSource {
  #lines: readonly string[] = [];
  #listener: (() => void) | null = null;
  /** Releases the terminal while `use` runs. The app sets it when it is mounted. */
  release: (use: () => void) => Promise<void> = () => Promise.resolve();

  abstract press(name: string): void;
  abstract paste(text: string): void;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listener = listener;
    return () => (this.#listener = null);
  };

  readonly lines = (): readonly string[] => this.#lines;

  protected setLines(lines: readonly string[]): void {
    if (lines === this.#lines) return;
    this.#lines = lines;
    this.#listener?.();
  }
}

/** Shows each line as a component of its own, so that React skips lines that have not changed. */
export function App({ stage }: { readonly stage: ScreenSource }): ReactElement {
  const { suspendTerminal } = useApp();
  useEffect(() => void (stage.release = suspendTerminal), [stage, suspendTerminal]);
  useInput((input, key) => {
    for (const name of keyNames(input, key)) stage.press(name);
  });
  usePaste((text) => stage.paste(text));

  const lines = useSyncExternalStore(stage.subscribe, stage.lines);
  return createElement(
    Box,
    { flexDirection: 'column' },
    lines.map((text, i) => createElement(Line, { key: i, text })),
  );
}

/**
 * Ink measures the width of every `Text` again in each frame, which at 200×60 is two fifths of the cost of `watch`. A line
 * already fits the screen. So Ink lays out a placeholder of one cell, and `Transform` replaces it when the frame is drawn.
 */
const Line = memo(({ text }: { readonly text: string }) =>
  createElement(Transform, { transform: () => text }, '.'),
);

const special: readonly (readonly [keyof InkKey, string])[] = [
  ['upArrow', 'up'],
  ['downArrow', 'down'],
  ['leftArrow', 'left'],
  ['rightArrow', 'right'],
  ['pageUp', 'pageup'],
  ['pageDown', 'pagedown'],
  ['home', 'home'],
  ['end', 'end'],
  ['return', 'enter'],
  ['escape', 'esc'],
  ['backspace', 'backspace'],
  ['delete', 'backspace'],
];

/** Translates input from Ink to the names of keys. Characters that are typed fast arrive together. */
export function keyNames(input: string, key: InkKey): readonly string[] {
  if (key.tab) return [key.shift ? 'shift-tab' : 'tab'];
  const name = special.find(([field]) => key[field] === true)?.[1];
  if (name !== undefined) return [name];
  if (key.ctrl) return [`ctrl-${input}`];
  // A letter with Alt has no meaning here.
  if (key.meta) return [];
  return [...input].map((char) => characterNames[char] ?? char);
}

const characterNames: Readonly<Record<string, string>> = {
  ' ': 'space',
  '\r': 'enter',
  '\n': 'enter',
  '\u007F': 'backspace',
  '\t': 'tab',
};
