import { tryOr } from '../../lib/try-or.ts';
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';

const tailBytes = 4096;

/** Lines of the native stack trace that Node.js prints after the reason for an abort. */
const nativeStack = /^\s*(\d+: 0x|-+ \w+ stack trace -+$)/;

/** The lines with which PostgreSQL, MariaDB and etcd give up. Lines about their shutdown, or a stack, follow. */
const fatal = /\b(?:FATAL|PANIC): |\[ERROR\] |^panic: /;
/** These end only one connection, or name no reason. */
const notTheReason =
  /the database system is|terminating|\bconnection\b|authentication|pg_hba|primary server:|WAL stream|Slave |\] Aborting/;

/**
 * Finds the reason for the end of a process in its log, from `start` on: the last line that names an error, else the
 * last line that is not empty. (After an uncaught error, Node also prints a stack and its version.) Null when there is
 * none.
 */
export function lastWords(path: string, start = 0): string | null {
  const file = tryOr(() => openSync(path, 'r'), null);
  if (file === null) return null;
  try {
    const { size } = fstatSync(file);
    const from = Math.max(start, size - tailBytes);
    const bytes = Buffer.alloc(Math.max(0, size - from));
    const read = readSync(file, bytes, 0, bytes.length, from);
    const lines = bytes
      .subarray(0, read)
      .toString('utf8')
      .split('\n')
      .filter((line) => !nativeStack.test(line));
    const errorLine = lines.findLast((line) => /^\s*(Uncaught )?[A-Z]\w*(Error|Exception)\b/.test(line));
    return (errorLine ?? findFatal(lines) ?? lines.findLast((line) => line.trim() !== ''))?.trim() ?? null;
  } finally {
    closeSync(file);
  }
}

function findFatal(lines: readonly string[]): string | null {
  const at = lines.findLastIndex((line) => fatal.test(line) && !notTheReason.test(line));
  if (at === -1) return null;
  const detail = /\bDETAIL: +(.*)/.exec(lines[at + 1] ?? '')?.[1];
  return detail === undefined ? lines[at]! : `${lines[at]}: ${detail}`;
}

/** Each call of the result returns the whole lines that are new, but only from the last `maxBytes` of the file. */
export function followLogFile(path: string, start: number, maxBytes: number): () => readonly string[] {
  let offset = start;
  return () => {
    const file = openSync(path, 'r');
    try {
      const { size } = fstatSync(file);
      const from = Math.max(size < offset ? 0 : offset, size - maxBytes);
      const bytes = Buffer.alloc(size - from);
      readSync(file, bytes, { position: from });
      const whole = bytes.lastIndexOf('\n') + 1;
      offset = from + whole;
      return bytes.toString('utf8', 0, whole).split('\n');
    } finally {
      closeSync(file);
    }
  };
}
