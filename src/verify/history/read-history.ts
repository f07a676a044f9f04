/**
 * Reads a history file in any supported format. The text is parsed into forms (maps with their line numbers), each form
 * becomes an event, and each invocation is paired with its completion. So these two lines give one operation:
 *     {"type":"invoke","process":3,"f":"read","value":null}
 *     {"type":"ok","process":3,"f":"read","value":7}
 *
 * Nothing is repaired: malformed input throws a `HistoryMistake` with its line, and `skipped` counts all that is left
 * out.
 */
import { inputLimits } from '../../lib/input-limits.ts';
import { isJsonDeeperThan } from '../../lib/nesting.ts';
import { hasRepeatedField } from '../../lib/repeated-fields.ts';
import { type Form, readEdn } from './edn.ts';
import { historyEventOf, isFields, shortText, splitKeys } from './events.ts';
import { isJepsenLog, readJepsenLog } from './jepsen-log.ts';
import { logsIn } from './logs.ts';
import { HistoryMistake, nestedTooDeep } from './mistake.ts';
import type { Header, History, HistoryEvent, Operation } from './operation.ts';
import { pair } from './pair.ts';
import { numberProcesses } from './processes.ts';
import { happenedIn, setupIn } from './setup.ts';
import { SkipCounter } from './skipped.ts';
import { isLastRead } from './steps.ts';
import { type Value, isList } from './value.ts';

export const historyFormats = ['ndjson', 'json', 'edn', 'log'] as const;

/**
 * `ndjson`: replab's format, and other operation maps with one on each line. `json`, `edn`: as Jepsen and elle-cli
 * write them. `log`: lines of Jepsen's log or of its `history.txt`.
 */
export type HistoryFormat = (typeof historyFormats)[number];

/** Guesses the format from the first characters. The rest of the file has to match it. */
export function guessFormat(text: string): HistoryFormat {
  const start = blankComments(text, new SkipCounter()).trimStart();
  if (/^\{\s*"/.test(start)) return 'ndjson';
  if (/^\[\s*(\{\s*"|\]\s*$)/.test(start)) return 'json';
  return isJepsenLog(start) ? 'log' : 'edn';
}

/** Throws HistoryMistake. */
export function readHistory(whole: string, format: HistoryFormat = guessFormat(whole)): History {
  const skipped = new SkipCounter();
  const text = blankComments(whole.replace(/^\uFEFF/, ''), skipped);
  const torn = format === 'ndjson' ? findTornLine(text) : '';
  const { header, all, nonClientForms } = classifyForms(
    formsOf(text.slice(0, text.length - torn.length), format, skipped),
  );

  const { events, keyed } = splitKeys(all);

  // Lines that are no client's are about faults. Only replab's own format also has records of logs and of the cluster.
  for (const { value, line } of nonClientForms) {
    const process = isFields(value) ? value['process'] : null;
    if (header === null || (process !== 'log' && process !== 'cluster')) skipped.add('fault', line);
  }
  const lastLine = events.findLast(({ process }) => process !== null)?.line ?? 0;
  const logs = header === null ? [] : logsIn(nonClientForms, lastLine);
  const happened = header === null ? undefined : happenedIn(nonClientForms);
  return {
    header: header ?? {},
    operations: withLastReads(pair(events)),
    keyed,
    ...(logs.length === 0 ? {} : { logs }),
    ...(happened === undefined ? {} : { happened }),
    ...(torn === '' ? {} : { torn: true, lacksOutcome: !hasNoOutcome.test(torn) }),
    ...(skipped.all.length === 0 ? {} : { skipped: skipped.all }),
  };
}

/** The start of a line that cannot change an outcome: an invocation, or an `info`, which is the default anyway. */
const hasNoOutcome = /^\{"type":"(?:inv|info","process":\d)/;

interface ClassifiedForms {
  readonly header: Header | null;
  readonly all: readonly HistoryEvent[];
  /** The forms of processes that are no clients. */
  readonly nonClientForms: readonly Form[];
}

/** To save memory, it keeps a form only if its process has a name: whether that is a client shows only at the end. */
function classifyForms(forms: Iterable<Form>): ClassifiedForms {
  let header: Header | null | undefined;
  const all: HistoryEvent[] = [];
  /** By the index of its event. */
  const named = new Map<number, Form>();
  const numbers = new Set<number>();
  for (const form of forms) {
    // Only the first form can be the header.
    if (header === undefined) {
      header = headerOf(form);
      if (header !== null && isFields(form.value) && !('process' in form.value)) continue;
    }
    const event = historyEventOf(form);
    if (event.process === null) named.set(all.length, form);
    else numbers.add(event.process);
    all.push(event);
  }

  const asClient = numberProcesses(named.values(), numbers);
  const nonClientForms: Form[] = [];
  for (const [index, form] of named) {
    const client = asClient(form);
    if (client === null) nonClientForms.push(form);
    else all[index] = historyEventOf(client);
  }
  return { header: header ?? null, all, nonClientForms };
}

/** The start of a comment line. In EDN, `#` also begins a set, a discarded form, or the tag of a form. */
const comment = /^\s*(?:;|\/\/|--|#(?![_{]|[\w./-]+\s*[[({]))/;

/** Empties the comment lines that a file begins with. Other lines keep their numbers. */
function blankComments(text: string, skipped: SkipCounter): string {
  let at = 0;
  let line = 0;
  while (at < text.length) {
    const end = text.indexOf('\n', at) + 1 || text.length;
    const source = text.slice(at, end);
    if (comment.test(source)) skipped.add('comment', line + 1);
    else if (source.trim() !== '') break;
    at = end;
    line += 1;
  }
  return '\n'.repeat(line) + text.slice(at);
}

/** The incomplete last line of a history that was written while it happened; empty if there is none. */
function findTornLine(text: string): string {
  const last = text.slice(text.lastIndexOf('\n') + 1);
  if (!last.startsWith('{') || readHeader(text.trimStart())?.appended !== true) return '';
  try {
    JSON.parse(last);
    return '';
  } catch {
    return last;
  }
}

/** Marks reads with a name such as `final-read` as final, if no other operation begins after the first of them. */
function withLastReads(operations: readonly Operation[]): readonly Operation[] {
  const before = operations.findLastIndex((operation) => !isLastRead(operation));
  return before === operations.length - 1
    ? operations
    : operations.map((operation, i) => (i > before ? { ...operation, final: true } : operation));
}

/** Reads the header in the first line of a history in our format. Throws HistoryMistake. */
export function readHeader(text: string): Header | null {
  const end = text.indexOf('\n');
  const [first] = end < 0 ? [] : readNdjson(text.slice(0, end), new SkipCounter());
  return headerOf(first);
}

function formsOf(text: string, format: HistoryFormat, skipped: SkipCounter): Iterable<Form> {
  if (format === 'ndjson') return readNdjson(text, skipped);
  if (format === 'json') return readJsonArray(requireStart(text, '['), skipped);
  if (format === 'log') return readJepsenLog(text, skipped);
  const at = text.search(/\S/);
  if (at < 0 || '{[(#,'.includes(text[at]!)) return readEdn(text, (line) => skipped.add('repeat', line));
  throw new HistoryMistake(
    text.slice(0, at).split('\n').length,
    `the file begins with ${shortText(text.slice(at).split('\n', 1)[0]!.trim())}; expected an operation, or a comment that begins with #, // or ;`,
  );
}

function requireStart(text: string, start: string): string {
  if (text.trimStart().startsWith(start)) return text;
  throw new HistoryMistake(1, `the file does not begin with "${start}"; expected a JSON array of operations`);
}

const schema = 'replab.history/1';

/** Reads the header from the first form; null if that is an operation. */
function headerOf(form: Form | undefined): Header | null {
  if (form === undefined || !isFields(form.value) || form.value['schema'] === undefined) return null;
  const { value, line } = form;
  if (value['schema'] !== schema) {
    throw new HistoryMistake(line, `schema is ${shortText(value['schema'])}; expected ${schema}`);
  }
  const { life: incarnation, initial, model, siblings, dropsWrites, hadData, appended } = value;
  const nodes = namesIn('nodes', value['nodes'], line);
  const claims = namesIn('claims', value['claims'], line);
  const setup = setupIn(value['setup'], line);
  if (model !== undefined && typeof model !== 'string') {
    throw new HistoryMistake(line, `model is ${shortText(model)}; expected a name`);
  }
  return {
    ...(typeof incarnation === 'string' ? { life: incarnation } : {}),
    ...(initial === undefined ? {} : { initial }),
    ...(nodes === undefined ? {} : { nodes }),
    ...(model === undefined ? {} : { model }),
    ...(claims === undefined ? {} : { claims }),
    ...(setup === undefined ? {} : { setup }),
    ...(siblings === true ? { siblings } : {}),
    ...(hadData === true ? { hadData } : {}),
    ...(dropsWrites === true ? { dropsWrites } : {}),
    ...(appended === true ? { appended } : {}),
  };
}

function namesIn(field: string, value: Value | undefined, line: number): readonly string[] | undefined {
  if (value === undefined) return undefined;
  if (isList(value) && value.every((name) => typeof name === 'string')) return value;
  throw new HistoryMistake(line, `${field} is ${shortText(value)}; expected a list of names`);
}

/** Reads one document from each line, and skips blank lines and comments. */
function* readNdjson(text: string, skipped: SkipCounter): Generator<Form> {
  for (let at = 0, line = 1; at < text.length; line += 1) {
    const end = text.indexOf('\n', at);
    const source = text.slice(at, end < 0 ? undefined : end);
    at += source.length + 1;
    if (comment.test(source)) skipped.add('comment', line);
    else if (source.trim() !== '') yield { value: parse(source, line, skipped), line };
  }
}

/** Reads the elements of an array, each with its line. `JSON.parse` gives no lines, so this counts brackets. */
function readJsonArray(text: string, skipped: SkipCounter): readonly Form[] {
  const forms: Form[] = [];
  // A string, a bracket, a run of blanks and commas, or any other word.
  const token = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{}]|[\s,]+|[^\s,"[\]{}]+/gsy;
  let line = 1;
  // Depth 1 is inside the array, between its elements. `elementStart` is -1 there.
  let depth = 0;
  let elementStart = -1;
  let elementLine = 1;

  for (let at = 0; at < text.length; at = token.lastIndex) {
    token.lastIndex = at;
    const [word] = token.exec(text) ?? [];
    if (word === undefined) throw new HistoryMistake(line, 'a string is not closed; expected "');
    if (/^[\s,]/.test(word)) {
      for (const char of word) if (char === '\n') line += 1;
      continue;
    }

    const opens = word === '[' || word === '{';
    const closes = word === ']' || word === '}';
    if (depth === 1 && !closes) {
      elementStart = at;
      elementLine = line;
    }
    if (opens) depth += 1;
    if (closes) depth -= 1;
    if (depth > inputLimits.history.depth) throw nestedTooDeep(line);

    const end = at + word.length;
    if (depth === 1 && elementStart >= 0) {
      forms.push({ value: parse(text.slice(elementStart, end), elementLine, skipped), line: elementLine });
      elementStart = -1;
    }
    if (depth === 0) {
      if (/^[\s,]*$/.test(text.slice(end))) return forms;
      throw new HistoryMistake(line, 'something follows the history; expected its end');
    }
  }

  const openLine = elementStart >= 0 ? elementLine : (forms.at(-1)?.line ?? 1);
  throw new HistoryMistake(openLine, 'the file ends within what begins here; expected "]"');
}

/** Finds a number of 16 or more digits, other than a `time`. Only such a line needs the slower `keepDigits`. */
const longInteger = /(?<!"time")[:[,]\s*-?\d{16}/;

/** An integer that JavaScript cannot represent stays a text, so that different values do not become equal. */
function keepDigits(name: string, value: unknown, context?: { readonly source?: string }): unknown {
  const isRounded = name !== 'time' && Number.isInteger(value) && !Number.isSafeInteger(value);
  return isRounded && /^-?\d+$/.test(context?.source ?? '') ? context?.source : value;
}

function parse(source: string, line: number, skipped: SkipCounter): Value {
  const { depth } = inputLimits.history;
  if (source.length > depth && isJsonDeeperThan(source, depth)) throw nestedTooDeep(line);
  try {
    const value = JSON.parse(source, longInteger.test(source) ? keepDigits : undefined) as Value;
    if (hasRepeatedField(source, value)) skipped.add('repeat', line);
    return value;
  } catch (error) {
    const excerpt = source.trim().length > 60 ? `${source.trim().slice(0, 60)}…` : source.trim();
    throw new HistoryMistake(
      line,
      `${excerpt} is no JSON (${(error as Error).message}); expected an operation`,
    );
  }
}
