import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';

/** The keys that readline edits with, by their names on a screen. */
const editingKeys = /^(?:left|right|up|down|home|end|backspace|ctrl-[abdefhknpuwy])$/;

/** The line at a prompt. readline edits it and keeps the history, so the keys are those of `replab shell`. */
export class LineEditor {
  readonly #readline = createInterface({ input: new PassThrough(), terminal: true, historySize: 1000 });

  get text(): string {
    return this.#readline.line;
  }

  get beforeCursor(): string {
    return this.text.slice(0, this.#readline.cursor);
  }

  /** Ignores a key that neither types nor edits. */
  press(name: string): void {
    if (name === 'space' || [...name].length === 1) this.insert(name === 'space' ? ' ' : name);
    // Ctrl-D in an empty line would close readline.
    else if (editingKeys.test(name) && (name !== 'ctrl-d' || this.text !== ''))
      this.#readline.write(null, { name: name.replace('ctrl-', ''), ctrl: name.startsWith('ctrl-') });
  }

  insert(text: string): void {
    this.#readline.write(text.replaceAll(/\p{Cc}/gu, ' '));
  }

  /** Empties the line, and adds it to the history. */
  take(): string {
    const { text } = this;
    this.#readline.write(null, { name: 'return' });
    return text;
  }

  clear(): void {
    this.press('end');
    this.press('ctrl-u');
  }
}
