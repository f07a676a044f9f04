import { createInterface, type Completer } from 'node:readline/promises';
import { escapeControls } from '../../lib/controls.ts';

export interface PromptOptions {
  /** The newest first. */
  readonly history: readonly string[];
  readonly completer?: Completer;
  /** Ctrl-C interrupts the process, instead of cancelling the line. */
  readonly interrupts?: boolean;
}

/** `cancelled`: Ctrl-C while it was typed. `end`: Ctrl-D, or `close`. */
export type PromptedLine =
  | { readonly type: 'line'; readonly text: string }
  | { readonly type: 'cancelled' | 'end' };

/**
 * Reads lines at the terminal. The prompt owns the terminal only while a line is typed. In between the command owns
 * it, so that Ctrl-C is a signal and a screen can use the terminal.
 */
export function createPrompt({ history, completer, interrupts = false }: PromptOptions) {
  const waiting: string[] = [];
  /** The start of the next line, typed before its prompt appeared. */
  let begun = '';
  /** The input has ended. Lines that were pasted together with Ctrl-D still come first. */
  let hasEnded = false;
  let close: (() => void) | null = null;
  return {
    /** Ends the line that is being typed, if there is one. */
    close: () => close?.(),
    async ask(prompt: string): Promise<PromptedLine> {
      const pasted = waiting.shift();
      if (pasted !== undefined) {
        process.stdout.write(`${prompt}${escapeControls(pasted)}\n`);
        return { type: 'line', text: pasted };
      }
      if (hasEnded) return { type: 'end' };
      // A screen calls `unref` when it closes.
      process.stdin.ref();
      let wasCancelled = false;
      const { promise, resolve } = Promise.withResolvers<PromptedLine>();
      const readline = createInterface({
        input: process.stdin,
        output: process.stdout,
        history: [...history],
        historySize: 1000,
        completer,
      });
      close = () => readline.close();
      const end = (): void => void (hasEnded = true);
      const release = (): void => readline.off('close', end).close();
      readline.on('close', end);
      readline.on('SIGINT', () => {
        // While readline edits a line, the terminal does not turn Ctrl-C into a signal.
        if (interrupts) return void process.kill(process.pid, 'SIGINT');
        process.stdout.write('^C\n');
        wasCancelled = true;
        // Clears the line: moves to its end and deletes all before it. Text that arrives together with Ctrl-C begins
        // a new line.
        readline.write(null, { ctrl: true, name: 'e' });
        readline.write(null, { ctrl: true, name: 'u' });
        setImmediate(release);
      });
      // After Ctrl-Z and `fg`, readline pauses its input, and the process would end.
      readline.on('SIGCONT', () => readline.resume());
      // Lines that were pasted together arrive together; all but the first wait for their turn.
      readline.on('line', (line) => {
        waiting.push(line);
        setImmediate(release);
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
      close = null;
      if (typed.type === 'end') process.stdout.write('\n');
      return typed;
    },
  };
}
