/** The log of the command lines that have run on a cluster, in `logs/commands.ndjson`. */
import { statSync } from 'node:fs';
import * as v from 'valibot';
import { join } from 'node:path';
import { inputLimits } from '../../lib/input-limits.ts';
import { readRecord } from './cluster-record.ts';
import { appendLine } from '../os/append-line.ts';
import { openFile } from '../os/open-file.ts';
import { readUserFile } from '../user-files/read.ts';
import { tryOr } from '../../lib/try-or.ts';

/** A command line that ran on a cluster. The times are those of the wall clock. */
export interface LoggedCommand {
  /** The line as it would be typed, without the word replab. */
  readonly line: string;
  /** The standard input, if the command read it. Null: it was not kept. */
  readonly input?: string | null;
  readonly beganMs: number;
  readonly endedMs: number;
}

/** Later commands are not logged, because a longer list would be of no use to people. */
const maxBytes = 64 * 1024;

function findFile(dir: string): string {
  return join(dir, 'logs', 'commands.ndjson');
}

/** Never throws, and writes only into the directory of a cluster: the command has ended, and may have removed the cluster. */
export function appendToCommandLog(dir: string, command: LoggedCommand): void {
  try {
    if (readRecord(dir).type !== 'record') return;
    const size = statSync(findFile(dir), { throwIfNoEntry: false })?.size ?? 0;
    if (size >= maxBytes) return;
    using file = openFile(findFile(dir), 'a', 0o600);
    appendLine(file.fd, JSON.stringify(command));
  } catch {
    // The disk may be full or read-only.
  }
}

/** The commands in the order in which they began. `isComplete` is false if the file was full, or has damaged lines. */
export function readCommandLog(dir: string): {
  readonly commands: readonly LoggedCommand[];
  readonly isComplete: boolean;
} {
  const text = tryOr(() => readUserFile(findFile(dir), inputLimits.recording, { allowNul: true }), null);
  if (text === null) return { commands: [], isComplete: false };
  const lines = text.trimEnd().split('\n');
  const commands = lines.flatMap(parseCommand).toSorted((a, b) => a.beganMs - b.beganMs);
  return { commands, isComplete: Buffer.byteLength(text) < maxBytes && commands.length === lines.length };
}

function parseCommand(text: string): readonly LoggedCommand[] {
  const command = tryOr(() => JSON.parse(text) as LoggedCommand, null);
  return v.is(v.object({ line: v.string() }), command) && command.endedMs >= command.beganMs ? [command] : [];
}
