import { createInterface, type Interface } from 'node:readline';
import type { Readable } from 'node:stream';
import { requireText, tooLarge } from '../../cluster/user-files/read.ts';
import { FileDecoder } from '../../lib/decode-file.ts';
import { inputLimits } from '../../lib/input-limits.ts';
import { createPrompt } from './prompt.ts';

/** The lines that a user types. */
export interface TypedLines {
  /** A person types the lines; they do not come from a file or a pipe. */
  readonly isTerminal: boolean;
  /** Null: there are no more. */
  next(): Promise<string | null>;
  close(): void;
}

type Input = Readable & { readonly isTTY?: boolean };

/** Reads lines of standard input on request. Null: the input has ended, or `signal` has aborted. */
export function readTypedLines(stdin: Input, signal: AbortSignal): TypedLines {
  if (stdin.isTTY !== true) return readPipedLines(stdin, signal);
  const lines = createInterface({ input: stdin });
  const close = (): void => lines.close();
  signal.addEventListener('abort', close, { once: true });
  return { isTerminal: true, next: nextTyped(lines), close };
}

/** Does not wait for the end of the input, because a program may answer one line at a time. */
function readPipedLines(stdin: Input, signal: AbortSignal): TypedLines {
  const closed = Promise.withResolvers<null>();
  const close = (): void => {
    closed.resolve(null);
    stdin.destroy();
  };
  signal.addEventListener('abort', close, { once: true });
  const lines = decodeLines(stdin);
  return {
    isTerminal: false,
    next: () => Promise.race([closed.promise, lines.next().then(({ value }) => value ?? null)]),
    close,
  };
}

async function* decodeLines(stdin: Input): AsyncGenerator<string, null> {
  const source = 'Standard input';
  let bytes = Buffer.alloc(0);
  let given = 0;
  // Each round decodes from the start, so that no chunk ends inside the byte order mark or a CRLF.
  const takeNew = (isLast: boolean): readonly string[] => {
    const all = requireText(new FileDecoder(bytes).decode(bytes, { isLast }), source).split('\n');
    const lines = all.slice(given, isLast && all.at(-1) !== '' ? undefined : -1);
    given += lines.length;
    return lines;
  };
  if (!stdin.readable) return null;
  for await (const chunk of stdin as AsyncIterable<Buffer>) {
    bytes = Buffer.concat([bytes, chunk]);
    if (bytes.length > inputLimits.answers.bytes) throw tooLarge(source, inputLimits.answers);
    if (bytes.includes('\n')) yield* takeNew(false);
  }
  yield* takeNew(true);
  return null;
}

/** Reads the lines of the terminal after a prompt, with a history. Ctrl-C interrupts the process. */
export function readPromptedLines(question: string, signal: AbortSignal): TypedLines {
  const history: string[] = [];
  const prompt = createPrompt({ history, interrupts: true });
  signal.addEventListener('abort', prompt.close, { once: true });
  return {
    isTerminal: true,
    async next() {
      if (signal.aborted) return null;
      const typed = await prompt.ask(question);
      if (typed.type !== 'line') return null;
      if (typed.text.trim() !== '' && typed.text !== history[0]) history.unshift(typed.text);
      return typed.text;
    },
    close: prompt.close,
  };
}

/**
 * Drops lines that were typed before they were asked for: they would answer a question that was not on the screen
 * yet.
 */
function nextTyped(lines: Interface): TypedLines['next'] {
  let answer: ((line: string | null) => void) | null = null;
  let isClosed = false;
  const tell = (line: string | null): void => {
    answer?.(line);
    answer = null;
  };
  lines.on('line', tell).once('close', () => {
    isClosed = true;
    tell(null);
  });
  return () => (isClosed ? Promise.resolve(null) : new Promise((resolve) => (answer = resolve)));
}
