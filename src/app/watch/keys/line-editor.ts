import { createInterface, type Interface } from 'node:readline/promises';
import { PassThrough } from 'node:stream';

/** The whole words that could stand at the end of a line, and the part of the line that they replace. */
export type Completions = readonly [words: readonly string[], typed: string];

/** The keys that readline edits with, by their names on a screen. */
const editingKeys = /^(?:left|right|up|down|home|end|backspace|delete|ctrl-[abdefhknpuwy])$/;

/** The line at the prompt of any screen. readline edits it and keeps the history, so the keys are those of `replab shell`. */
export class LineEditor {
  /** The words that Tab has found, until the next key. */
  candidates: readonly string[] = [];
  /** readline adds each line to this array. */
  readonly #history: string[] = [];
  #readline = this.#openReadline();

  get text(): string {
    return this.#readline.line;
  }

  get cursor(): number {
    return this.#readline.cursor;
  }

  /** Ignores a key that neither types nor edits. */
  press(name: string): void {
    this.candidates = [];
    if (name === 'space' || [...name].length === 1) this.insert(name === 'space' ? ' ' : name);
    // Ctrl-D in an empty line would close readline.
    else if (editingKeys.test(name) && (name !== 'ctrl-d' || this.text !== ''))
      this.#readline.write(null, { name: name.replace('ctrl-', ''), ctrl: name.startsWith('ctrl-') });
  }

  /** Line breaks and other control characters become blanks. */
  insert(text: string): void {
    this.candidates = [];
    this.#readline.write(text.replaceAll(/[\p{Cc}\p{Zl}\p{Zp}]/gu, ' '));
  }

  /** Empties the line, and adds it to the history. */
  take(): string {
    const { text } = this;
    this.#readline.write(null, { name: 'return' });
    this.reset();
    return text;
  }

  /** Begins a new line, at the end of the history. `text` stays exact, because it can contain a key of the user. */
  reset(text = ''): void {
    this.candidates = [];
    this.#readline = Object.assign(this.#openReadline(), { line: text, cursor: text.length });
  }

  /** Tab: adds the letters that all candidates share. `find` gets the line up to the cursor. */
  async complete(find: (line: string) => Promise<Completions>): Promise<void> {
    const { text, cursor } = this;
    const [found, typed] = await find(text.slice(0, cursor));
    if (text !== this.text || cursor !== this.cursor) return;

    const words = [...new Set(found.map((word) => word.trimEnd()))].toSorted();
    const [first = typed] = words;
    const differsAt = first.split('').findIndex((char, i) => words.some((word) => word[i] !== char));
    const end = words.length === 1 && !/[=/]$/.test(first) ? ' ' : '';
    this.insert(first.slice(typed.length, differsAt < 0 ? undefined : differsAt) + end);
    this.candidates = words.length > 1 ? words : [];
  }

  #openReadline(): Interface {
    return createInterface({
      input: new PassThrough(),
      terminal: true,
      history: this.#history,
      historySize: 1000,
    });
  }
}
