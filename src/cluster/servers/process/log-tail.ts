/**
 * Finds out from the end of its log why a process has ended, so that an error message can quote one line. For example, from
 *
 *     FATAL:  could not create shared memory segment
 *     DETAIL:  Failed system call was shmget
 *     LOG:  database system is shut down
 *
 * `lastWords` returns the first line, followed by the detail.
 */
import { tryOr } from '../../../lib/try-or.ts';
import { findFirstSourceLine } from '../../os/source-lines.ts';
import { readFileEnd, readFilePart } from '../../os/file-part.ts';

const tailBytes = 4096;

/** A line of a JavaScript stack. Node.js shortens the stack of an error that has a cause. */
const stackLine = /^ +(?:at |\.{3} \d+ lines)/;
/** Lines of the native stack trace that Node.js prints after the reason for an abort. */
const nativeStack = /^\s*(\d+: 0x|-+ \w+ stack trace -+$)/;

/** The lines with which PostgreSQL, MariaDB and etcd give up. Lines about their shutdown, or a stack, follow. */
const fatal = /\b(?:FATAL|PANIC): |\[ERROR\] |^panic: /;
/** Such lines do not count if they are about only one connection, or name no reason. */
const notTheReason =
  /the database system is|terminating|\bconnection\b|authentication|pg_hba|primary server:|WAL stream|Slave |\] Aborting/;

/**
 * Finds the reason for the end of a process in its log, from `start` on: the last line that names an error, else the
 * last line that is not empty. (After an uncaught error, Node also prints a stack and its version.) Null when there is
 * none.
 */
export function lastWords(path: string, start = 0): string | null {
  const lines = readLastLines(path, start);
  const errorLine = lines.findLast((line) => /^\s*(Uncaught )?[A-Z]\w*(Error|Exception)\b/.test(line));
  const found = describeCrash(lines) ?? errorLine ?? findFatal(lines);
  return (found ?? lines.findLast((line) => line.trim() !== ''))?.trim() ?? null;
}

/** The last error in the log that the code of replab has thrown, with its source line. */
export function findCrash(path: string): string | null {
  return describeCrash(readLastLines(path, 0));
}

/** The line above the last stack, which has the error message, and the first line of replab's source in that stack. */
function describeCrash(lines: readonly string[]): string | null {
  const beginsStack = (line: string, i: number): boolean =>
    i > 0 && stackLine.test(line) && !stackLine.test(lines[i - 1]!);
  const top = lines.findLastIndex(beginsStack);
  const location = top === -1 ? null : findFirstSourceLine(lines.slice(top).join('\n'));
  return location === null ? null : `${lines[top - 1]!.trim()}, at ${location}`;
}

function readLastLines(path: string, start: number): readonly string[] {
  const read = (): readonly string[] => readFileEnd(path, start, tailBytes).bytes.toString().split('\n');
  return tryOr(read, []).filter((line) => !nativeStack.test(line));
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
    const findStart = (size: number): number => {
      const isTruncated = size < offset;
      return Math.max(isTruncated ? 0 : offset, size - maxBytes);
    };
    const { bytes, start: from } = readFilePart(path, maxBytes, findStart);
    const whole = bytes.lastIndexOf('\n') + 1;
    offset = from + whole;
    return bytes.toString('utf8', 0, whole).split('\n');
  };
}
