/**
 * Checks and loads one file of statements, such as a dump or a migration, for `--init` and `sql --file`.
 *
 * The engine's reader passes over the file twice. `readDump` unpacks and checks all of it, so a psql command such as `\! ls` in
 * line 900 is refused before line 1 is sent. `loadDumpFiles` then sends the statements. Readers report a mistake as an index in
 * the text (`DumpError`), and this file turns that into the file's name and line.
 */
import { setImmediate } from 'node:timers/promises';
import type { ClusterConnection } from '../client/cluster-connection.ts';
import {
  DumpError,
  DumpLimitError,
  type Dump,
  type DumpReader,
  type DumpSetting,
  type DumpTarget,
  type DumpText,
} from './dumps/contract.ts';
import { findDumpLine } from './dumps/text.ts';
import { findDownMark, keepUpPart, type LineRules } from './migrations/up-part.ts';
import type { Spool } from './dumps/spool.ts';
import { unpackDump, type NamedText } from './dumps/unpack.ts';
import { KeyValueClient } from '../client/key-value.ts';
import { findDriverEndpoint } from '../client/servers/drivers.ts';
import { describeInvisible } from '../client/sql-script.ts';
import { ReplabError, summarizeError } from '../control/errors/errors.ts';
import { endClientFact } from '../state/unseen-clients.ts';
import { inputLimits } from '../../lib/input-limits.ts';
import { describeBytes } from '../../lib/size.ts';
import { messageOf } from '../../lib/text.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { InitHost } from './host.ts';
import { nameInput, readInput } from '../user-files/input.ts';

/** A file that has passed the check. */
export interface DumpFile extends NamedText {
  readonly dump: Dump;
  readonly statementCount: number;
  /** The index of the first statement that tells the server to start a program. */
  readonly programAt: number | undefined;
  /** Sentences about lines that may not do what their author meant. */
  readonly warnings: readonly string[];
  /** Those of `warnings` that may explain a failure: the file's tool would have sent another text. */
  readonly toolWarnings?: readonly string[];
}

/** Where the statements go: to `node`, and for what replication does not copy also to the `others`. */
export interface DumpRoute {
  readonly node: NodeId;
  readonly others: readonly NodeId[];
  readonly region: string | null;
  findAddress(node: NodeId): string | null | undefined;
  /**
   * Makes the error for a load that has failed after a part of the file may have been sent. `isOfLine` is true if the
   * line is to blame, and false if the connection has failed there.
   */
  refuse(location: DumpLocation, isOfLine: boolean): Error;
}

export interface DumpLocation {
  readonly source: string;
  readonly line: number;
  readonly detail: string;
}

export interface LoadedDump {
  readonly changed: number;
  readonly warnings: readonly string[];
}

const progressMs = 200;
const maxWarnings = 20;
const bytesBetweenPauses = 2 ** 20;

/** Reads a file, a pipe, or standard input for `-`. */
export async function spoolInput(
  host: Pick<InitHost, 'signal' | 'stdin'>,
  spool: Spool,
  path: string,
): Promise<NamedText> {
  const source = nameInput(path);
  const text = await spool.store(source, async (write) =>
    write(await readInput(host, path, inputLimits.dump, write)),
  );
  return { source, text };
}

/**
 * A checked `file`, or the `refusal` of it. `upPart` is the text after the rules of its migration tool, such as leaving
 * out the down part; absent if none apply. `mayBeRequest`: the refusal comes from replab's own parser for the engine,
 * so the server may still accept the file as one ordinary request.
 */
type ReadDump = { readonly upPart?: DumpText } & (
  | { readonly file: DumpFile }
  | { readonly refusal: DumpLocation; readonly mayBeRequest: boolean }
);

/** Unpacks and checks a file. It returns a mistake in the file as a `refusal`. */
export async function readDump(
  host: Pick<InitHost, 'signal' | 'startsPrograms'>,
  spool: Spool,
  reader: DumpReader,
  given: NamedText,
  { config, asTransaction, resetsSession, ...rules }: DumpSetting & LineRules,
): Promise<ReadDump> {
  const whole = await unpackDump(spool, reader, given, host.signal);
  let named = whole;
  let mayBeRequest = false;
  const addUpPart = (read: ReadDump): ReadDump =>
    named.text === whole.text ? read : { ...read, upPart: named.text };
  try {
    const { text, optsOut, toolWarnings } = await keepUpPart(spool, whole, rules);
    named = { ...whole, text };

    mayBeRequest = true;
    const file = await checkDump(host, reader, named, {
      config,
      resetsSession,
      asTransaction: asTransaction && !optsOut,
    });
    mayBeRequest = false;

    refuseIncomplete(file);
    if (!host.startsPrograms && file.programAt !== undefined)
      throw new DumpError(file.programAt, 'a lab cannot use this statement, because it starts a program');
    return addUpPart({ file: { ...file, toolWarnings, warnings: [...toolWarnings, ...file.warnings] } });
  } catch (error) {
    return addUpPart({ refusal: locateDumpError(named, error), mayBeRequest });
  }
}

/** Throws DumpError. */
async function checkDump(
  host: Pick<InitHost, 'signal'>,
  reader: DumpReader,
  file: NamedText,
  setting: DumpSetting,
): Promise<DumpFile> {
  const checking = reader.check(file.text, setting);

  // The reader yields each statement. After each megabyte the loop pauses, so that an interruption can end it.
  let statementCount = 0;
  let firstAt = Infinity;
  let lastAt = 0;
  let pausedAt = 0;
  let programAt: number | undefined;
  let step = checking.next();
  for (; step.done !== true; step = checking.next()) {
    lastAt = step.value.at;
    firstAt = Math.min(firstAt, lastAt);
    statementCount += 1;
    if (step.value.startsProgram === true) programAt ??= lastAt;
    if (lastAt - pausedAt < bytesBetweenPauses) continue;
    pausedAt = lastAt;
    await setImmediate(undefined, { signal: host.signal });
  }
  const dump = step.value;

  const warnings: string[] = [];
  const mark = findDownMark(file.text, firstAt);
  if (mark !== null && mark.at < lastAt)
    warnings.push(
      `${file.source}, line ${findDumpLine(file.text, mark.at)}: \`${mark.line}\` may begin the down part of a migration, and replab runs that too. To avoid it, run the tool of this file with --setup.`,
    );
  return { ...file, dump, statementCount, programAt, warnings };
}

/** Throws DumpError for a file that would load without an error, but only in part. */
function refuseIncomplete({ text, dump: { openCommentAt, missingEnd } }: DumpFile): void {
  if (openCommentAt !== undefined)
    throw new DumpError(openCommentAt, 'this comment has no end, so it hides the rest of the file');
  if (missingEnd !== undefined)
    throw new DumpError(
      text.length - 1,
      `the dump lacks its last line, "${missingEnd}", so it may be cut off. Dump it again, or add that line if it is whole`,
    );
}

/** Finds the line of a DumpError. It throws any other error again, and `over-limit` for a statement that is too large. */
export function locateDumpError({ source, text }: NamedText, error: unknown): DumpLocation {
  if (!(error instanceof DumpError)) throw error;
  const line = findDumpLine(text, error.at) + error.linesLater;
  if (error instanceof DumpLimitError)
    throw new ReplabError('over-limit', {
      source: `The statement in ${source}, line ${line},`,
      detail: error.message,
    });
  const message = error.message.replaceAll(/\s*\n\s*/g, ' ').slice(0, 1000);
  const invisible = /syntax/.test(message) ? describeInvisible(message) : null;
  return { source, line, detail: invisible === null ? message : `${message}; ${invisible}` };
}

/** Loads the files on one connection. */
export async function loadDumpFiles(
  host: Omit<InitHost, 'report'>,
  cluster: ClusterConnection,
  files: readonly DumpFile[],
  route: DumpRoute,
): Promise<LoadedDump> {
  const { database, dumps } = host.engine;
  const client = new KeyValueClient(cluster, route.region);
  const warnings = new Set<string>();
  // The reader's callbacks keep these up to date, so that an error can name its file and line.
  let file = files[0]!;
  let sentUpTo = -1;
  let changed = 0;
  let shownMs = -Infinity;
  const listDumps = function* (): Generator<Dump> {
    for (file of files) yield file.dump;
  };
  const target: DumpTarget = {
    ...route,
    client,
    withinMs: host.timeoutMs,
    signal: host.signal,
    findEndpoint(node) {
      const address = route.findAddress(node);
      if (typeof address !== 'string') throw new ReplabError('node-down', { cluster: cluster.name, node });
      return findDriverEndpoint(database!, cluster, { node, address });
    },
    advance(at) {
      sentUpTo = at;
      if (performance.now() - shownMs < progressMs) return;
      shownMs = performance.now();
      const { length } = file.text;
      host.progress(
        `loading ${file.source}: ${5 * Math.floor((20 * at) / length)}% of ${describeBytes(length)}`,
      );
    },
    countRows: (rows) => void (changed += rows),
    warn: (sentence) => void warnings.add(sentence),
  };

  // No history records these writes, and checkers must know that.
  endClientFact(cluster.dir, 'writes-are-recorded');
  try {
    const reader = await dumps!.loadReader();
    await reader.load(listDumps(), target);
  } catch (error) {
    host.signal.throwIfAborted();
    if (error instanceof ReplabError && sentUpTo === -1) throw error;
    const detail =
      error instanceof ReplabError ? summarizeError(error) : `the connection failed: ${messageOf(error)}`;
    const isOfLine = error instanceof DumpError;
    throw route.refuse(
      locateDumpError(file, isOfLine ? error : new DumpError(Math.max(0, sentUpTo), detail)),
      isOfLine,
    );
  } finally {
    client.close();
  }
  const more = warnings.size > maxWarnings ? [`There are ${warnings.size - maxWarnings} more warnings.`] : [];
  return { changed, warnings: [...[...warnings].slice(0, maxWarnings), ...more] };
}
