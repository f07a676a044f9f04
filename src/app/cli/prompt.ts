import { createInterface } from 'node:readline/promises';
import { completeLine } from './complete/complete-line.ts';
import { escapeControls } from '../../lib/controls.ts';

export interface PromptOptions {
  /** The newest first. */
  readonly history: readonly string[];
  /** `-c t1` if the shell was started with it: completion needs it. */
  readonly before: readonly string[];
  /** Called with a function that closes the prompt, while a line is typed. */
  onOpen(close: () => void): void;
}

/** `cancelled`: Ctrl-C while it was typed. `end`: Ctrl-D. */
export type PromptedLine =
  | { readonly type: 'line'; readonly text: string }
  | { readonly type: 'cancelled' | 'end' };

/**
 * Reads lines at the terminal. The prompt owns the terminal only while a line is typed. In between the command owns
 * it, so that Ctrl-C is a signal and a screen can use the terminal.
 */
export function createPrompt({ history, before, onOpen }: PromptOptions) {
  const waiting: string[] = [];
  /** The start of the next line, typed before its prompt appeared. */
  let begun = '';
  return {
    async ask(prompt: string): Promise<PromptedLine> {
      const pasted = waiting.shift();
      if (pasted !== undefined) {
        process.stdout.write(`${prompt}${escapeControls(pasted)}\n`);
        return { type: 'line', text: pasted };
      }
      // A screen calls `unref` when it closes.
      process.stdin.ref();
      let wasCancelled = false;
      const { promise, resolve } = Promise.withResolvers<PromptedLine>();
      const readline = createInterface({
        input: process.stdin,
        output: process.stdout,
        terminal: true,
        history: [...history],
        historySize: 1000,
        completer: (line: string) => completeLine(line, before),
      });
      onOpen(() => readline.close());
      readline.on('SIGINT', () => {
        process.stdout.write('^C\n');
        wasCancelled = true;
        // Clears the line: moves to its end and deletes all before it. Text that arrives together with Ctrl-C begins
        // a new line.
        readline.write(null, { ctrl: true, name: 'e' });
        readline.write(null, { ctrl: true, name: 'u' });
        setImmediate(() => readline.close());
      });
      // Lines that were pasted together arrive together; all but the first wait for their turn.
      readline.on('line', (line) => {
        waiting.push(line);
        setImmediate(() => readline.close());
      });
      readline.on('close', () => {
        begun = readline.line;
        if (wasCancelled) return resolve({ type: 'cancelled' });
        const text = waiting.shift();
        resolve(text === undefined ? { type: 'end' } : { type: 'line', text });
      });
      readline.setPrompt(prompt);
      readline.prompt();
      if (begun !== '') readline.write(begun);
      const typed = await promise;
      onOpen(() => {});
      if (typed.type === 'end') process.stdout.write('\n');
      return typed;
    },
  };
}
