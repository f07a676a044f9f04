import { useApp, useInput, usePaste, type Key as InkKey } from 'ink';
import { useEffect, useSyncExternalStore, type ReactNode } from 'react';

/** The source of the screen that the app shows, and the receiver of its keys. */
export abstract class ScreenSource {
  #screen: ReactNode = null;
  #listener: (() => void) | null = null;
  /** Releases the terminal while `use` runs. The app sets it when it is mounted. */
  release: (use: () => void) => Promise<void> = () => Promise.resolve();

  abstract press(name: string): void;
  abstract paste(text: string): void;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listener = listener;
    return () => (this.#listener = null);
  };

  readonly screen = (): ReactNode => this.#screen;

  protected setScreen(screen: ReactNode): void {
    this.#screen = screen;
    this.#listener?.();
  }
}

/** Shows the newest screen of `stage`, and passes keys and pasted text to it. */
export function App({ stage }: { readonly stage: ScreenSource }): ReactNode {
  const { suspendTerminal } = useApp();
  useEffect(() => void (stage.release = suspendTerminal), [stage, suspendTerminal]);
  useInput((input, key) => {
    for (const name of keyNames(input, key)) stage.press(name);
  });
  usePaste((text) => stage.paste(text));

  return useSyncExternalStore(stage.subscribe, stage.screen);
}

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
  ['delete', 'delete'],
];

/** Translates input from Ink to the names of keys. Characters that are typed fast arrive together. */
export function keyNames(input: string, key: InkKey): readonly string[] {
  if (key.tab) return [key.shift ? 'shift-tab' : 'tab'];
  const name = special.find(([field]) => key[field] === true)?.[1];
  if (name !== undefined) return [name];
  if (key.ctrl) return [`ctrl-${input}`];
  // A letter with Alt has no meaning here. But Esc and a quick `:` arrive as Alt-`:`, and without that prompt the letters
  // of the command would act as shortcuts.
  if (key.meta) return input === ':' ? ['esc', ':'] : [];
  return [...input].map((char) => characterNames[char] ?? nameCharacter(char));
}

/** Ink recognizes a key such as Ctrl-U only if it arrives alone. */
function nameCharacter(char: string): string {
  const code = char.codePointAt(0)!;
  return code >= 1 && code <= 26 ? `ctrl-${String.fromCodePoint(code + 96)}` : char;
}

const characterNames: Readonly<Record<string, string>> = {
  ' ': 'space',
  '\r': 'enter',
  '\n': 'enter',
  '\u007F': 'backspace',
  '\t': 'tab',
};
