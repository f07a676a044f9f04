import { historiesOf, manualHistory, paths } from '../../../cluster/state/state-dir.ts';
import { parseOrNull } from '../../../cluster/recording/files.ts';
import { tryOr } from '../../../lib/try-or.ts';
import { isFields } from '../../../verify/history/events.ts';
import { isList, type Value } from '../../../verify/history/value.ts';
import { readFileEnd, readFilePart } from '../../../cluster/os/file-part.ts';
import type { Dot } from '../../../replication/causality/version-vector.ts';
import { parseClock } from '../../../replication/causality/context.ts';
import type { SeenAnswer, SeenOperation } from './observation.ts';
import { customMode } from '../../../replication/custom/mode.ts';

type Fields = Readonly<Record<string, Value>>;

/**
 * How many of the last single commands, and of the last operations of loads, an observation has. `judged`: how many of a
 * load's last operations are searched for stale reads.
 */
export const keptOperations = { single: 200, load: 4, judged: 200 } as const;
/** A history can have gigabytes, so only its end is read. A single value can have a megabyte. */
const tailBytes = { single: 4 << 20, load: 64 << 10 } as const;
const headerBytes = 16 << 10;

/** The last single commands of the cluster in `dir`. Empty if their history cannot be read. */
export function readSingleOperations(dir: string, incarnation: string): readonly SeenOperation[] {
  const lines = readEnds(paths.history(dir, manualHistory), tailBytes.single, 2 * keptOperations.single);
  return parseOperations(manualHistory, lines, incarnation);
}

/** The last few hundred operations of the newest load. */
export function readLoadOperations(dir: string, incarnation: string): readonly SeenOperation[] {
  const name = tryOr(() => historiesOf(dir), []).findLast((one) => one !== manualHistory);
  if (name === undefined) return [];
  return parseOperations(
    name,
    readEnds(paths.history(dir, name), tailBytes.load, 2 * keptOperations.judged),
    incarnation,
  );
}

/** The first line of a file, and at most `max` of the whole lines in its last `bytes`. */
function readEnds(path: string, bytes: number, max: number): readonly string[] {
  return tryOr(() => {
    const tail = readFileEnd(path, 0, bytes).bytes.toString().split('\n').slice(1, -1);
    const [header = ''] = readFilePart(path, headerBytes, () => 0)
      .bytes.toString()
      .split('\n');
    return [header, ...tail.slice(-max)];
  }, []);
}

/**
 * Pairs the lines of one of replab's histories. Unlike the reader of the checkers, it takes a part of a file, and skips
 * what it cannot pair. With `incarnation`, a history of other data has no operations.
 */
export function parseOperations(
  name: string,
  lines: readonly string[],
  incarnation?: string,
): readonly SeenOperation[] {
  const header = parseFields(lines[0] ?? '');
  if (incarnation !== undefined && (header['life'] ?? incarnation) !== incarnation) return [];
  const { setup = null } = header;
  const beganMs = Number(header['beganMs']) || 0;
  // The boxes and the messages of a user's program have the key k5 of a load as 5.
  const numbersKeys = name !== manualHistory && isFields(setup) && setup['mode'] === customMode.name;
  const operations: SeenOperation[] = [];
  const open = new Map<number, number>();
  for (const line of lines) {
    const fields = parseFields(numbersKeys ? line.replaceAll(/(?<!"session":)"k(\d+)"/g, '"$1"') : line);
    const { type, process, f, key, value = null, session, time, final } = fields;
    if (typeof process !== 'number' || typeof f !== 'string' || final === true) continue;
    const atMs = beganMs + (Number(time) || 0) / 1e6;
    const index = open.get(process);
    if (type === 'invoke') {
      open.set(process, operations.length);
      const who = { client: textOrNull(session), load: name === manualHistory ? null : name };
      operations.push({ ...who, f, key: textOrNull(key), input: value, startMs: atMs, answer: null });
    } else if (index !== undefined) {
      open.delete(process);
      operations[index] = { ...operations[index]!, answer: parseAnswer(fields, atMs) };
    }
  }
  return operations;
}

function parseAnswer(
  { type, value = null, node, at, readAt, replicas = [], error, result, context }: Fields,
  endMs: number,
): SeenAnswer {
  return {
    outcome: type === 'ok' || type === 'fail' ? type : 'info',
    value,
    endMs,
    node: textOrNull(node),
    at: textOrNull(at ?? readAt),
    replicas: isList(replicas) ? replicas.filter((one) => typeof one === 'string') : [],
    result: textOrNull(result),
    ...(typeof context === 'string' && { context: parseDots(context), contextText: context }),
    error: textOrNull(error),
  };
}

function parseDots(vector: string): readonly Dot[] {
  return (parseClock(vector.replaceAll(' ', '')) ?? []).map(([actor, counter]) => ({ actor, counter }));
}

function parseFields(line: string): Fields {
  const value = parseOrNull(line) as Value;
  return isFields(value) ? value : {};
}

function textOrNull(value: Value | undefined): string | null {
  return typeof value === 'string' ? value : null;
}
