import { createInterface, type Interface } from 'node:readline';
import type { Readable } from 'node:stream';
import { requireText, tooLarge } from '../../cluster/user-files/read.ts';
import { FileDecoder } from '../../lib/decode-file.ts';
import { inputLimits } from '../../lib/input-limits.ts';
import type { TypedLines } from '../labs/aid.ts';

type Input = Readable & { readonly isTTY?: boolean; ref?(): unknown };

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

/** Reads the lines of a terminal after a prompt. Lines that are pasted together are all kept. */
export function readPromptedLines(
  input: Input,
  output: NodeJS.WritableStream,
  prompt: string,
  signal: AbortSignal,
): TypedLines {
  // After a screen, the terminal no longer keeps the process alive.
  input.ref?.();
  const lines = createInterface({ input, output, prompt, signal });
  let isClosed = false;
  /** The number of lines that have arrived and were not asked for yet. */
  let ahead = 0;
  lines.on('line', () => (ahead += 1)).once('close', () => (isClosed = true));
  // While readline edits a line, the terminal does not turn Ctrl-C into a signal.
  lines.on('SIGINT', () => process.kill(process.pid, 'SIGINT'));
  const read = nextRead(lines);
  return {
    isTerminal: true,
    async next() {
      const isPasted = ahead > 0;
      if (!isPasted && !isClosed) lines.prompt(true);
      const line = await read();
      ahead -= 1;
      // Shows a pasted line again, so that it stands above its output.
      if (isPasted) output.write(`${prompt}${line}\n`);
      return line;
    },
    close: () => lines.close(),
  };
}

function nextRead(lines: Interface): TypedLines['next'] {
  const iterator = lines[Symbol.asyncIterator]();
  return async () => {
    const line = await iterator.next();
    return line.done === true ? null : line.value;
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
