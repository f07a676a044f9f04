import { maxControlLineBytes } from './message.ts';

export function encodeLine(value: unknown): string {
  return `${JSON.stringify(value)}\n`;
}

export interface LineHandlers {
  onValue(value: unknown): void;
  /** Called once, for a line that is not JSON or too long. The rest of the stream is not read. */
  onGarbage(reason: string): void;
}

const newline = 0x0a;

/**
 * Splits a byte stream into lines and parses each as JSON. Chunks may end anywhere, even within a character. It never
 * keeps more than `maxBytes`. Empty lines are skipped.
 */
export function createLineReader(
  handlers: LineHandlers,
  maxBytes: number = maxControlLineBytes,
): (chunk: Buffer) => void {
  let pending: Buffer[] = [];
  let pendingBytes = 0;
  let broken = false;

  const fail = (reason: string): void => {
    broken = true;
    pending = [];
    handlers.onGarbage(reason);
  };
  const parseLine = (line: Buffer): void => {
    if (line.length === 0) return;
    let value: unknown;
    try {
      value = JSON.parse(line.toString('utf8'));
    } catch {
      fail('a line is not JSON');
      return;
    }
    handlers.onValue(value);
  };

  return (chunk) => {
    let start = 0;
    for (;;) {
      if (broken) return;
      const end = chunk.indexOf(newline, start);
      const piece = chunk.subarray(start, end < 0 ? chunk.length : end);
      pendingBytes += piece.length;
      if (pendingBytes > maxBytes) return fail(`a line is longer than ${maxBytes} bytes`);
      pending.push(piece);
      if (end < 0) return;
      const line = pending.length === 1 ? piece : Buffer.concat(pending);
      pending = [];
      pendingBytes = 0;
      parseLine(line);
      start = end + 1;
    }
  };
}
