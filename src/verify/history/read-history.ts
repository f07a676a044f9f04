import { type Form, readEdn, readEdnValue } from './edn.ts';
import { eventsOf, isFields, shortText } from './events.ts';
import { logsIn } from './logs.ts';
import { HistoryMistake } from './mistake.ts';
import type { Header, History, Operation } from './operation.ts';
import { pair } from './pair.ts';
import { happenedIn, setupIn } from './setup.ts';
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
  const start = text.trimStart();
  if (/^\{\s*"/.test(start)) return 'ndjson';
  if (/^\[\s*(\{\s*"|\]\s*$)/.test(start)) return 'json';
  return isJepsenLog(start) ? 'log' : 'edn';
}

/** Throws HistoryMistake. */
export function readHistory(whole: string, format: HistoryFormat = guessFormat(whole)): History {
  const text = whole.replace(/^\uFEFF/, '');
  const torn = format === 'ndjson' && !text.endsWith('\n') && readHeader(text)?.appended === true;
  const forms = formsOf(torn ? text.slice(0, text.lastIndexOf('\n') + 1) : text, format);
  const header = headerOf(forms[0]);
  const { events, keyed } = eventsOf(header === null ? forms : forms.slice(1));
  const logs = header === null ? [] : logsIn(forms);
  const happened = header === null ? undefined : happenedIn(forms);
  return {
    header: header ?? {},
    operations: withLastReads(pair(events)),
    keyed,
    ...(logs.length === 0 ? {} : { logs }),
    ...(happened === undefined ? {} : { happened }),
    ...(torn ? { torn } : {}),
  };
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
  const [first] = end < 0 ? [] : readNdjson(text.slice(0, end));
  return headerOf(first);
}

function formsOf(text: string, format: HistoryFormat): readonly Form[] {
  if (format === 'ndjson') return readNdjson(text);
  if (format === 'json') return readJsonArray(requireStart(text, '['));
  return format === 'log' ? readJepsenLog(text) : readEdn(text);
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
  const { life, initial, model, siblings, dropsWrites, appended } = value;
  const nodes = namesIn('nodes', value['nodes'], line);
  const claims = namesIn('claims', value['claims'], line);
  const setup = setupIn(value['setup'], line);
  if (model !== undefined && typeof model !== 'string') {
    throw new HistoryMistake(line, `model is ${shortText(model)}; expected a name`);
  }
  return {
    ...(typeof life === 'string' ? { life } : {}),
    ...(initial === undefined ? {} : { initial }),
    ...(nodes === undefined ? {} : { nodes }),
    ...(model === undefined ? {} : { model }),
    ...(claims === undefined ? {} : { claims }),
    ...(setup === undefined ? {} : { setup }),
    ...(siblings === true ? { siblings } : {}),
    ...(dropsWrites === true ? { dropsWrites } : {}),
    ...(appended === true ? { appended } : {}),
  };
}

function namesIn(field: string, value: Value | undefined, line: number): readonly string[] | undefined {
  if (value === undefined) return undefined;
  if (isList(value) && value.every((name) => typeof name === 'string')) return value;
  throw new HistoryMistake(line, `${field} is ${shortText(value)}; expected a list of names`);
}

/** Process, type, f and value between tabs. A logger may put text before them, and an error may follow. */
const operation = /(?:^|[\s:-])(\d+|:[\w-]+)\t:(invoke|ok|fail|info)\t([^\t]+)\t([^\t]*)/;

/** Whether a text has operations as Jepsen logs them. A text that begins with one of these characters is EDN. */
function isJepsenLog(text: string): boolean {
  return !/^[{[(#;,]/.test(text) && text.split('\n').some((line) => operation.test(line));
}

/** Skips all lines that are not about operations. */
function readJepsenLog(text: string): readonly Form[] {
  return text.split('\n').flatMap((source, i): readonly Form[] => {
    const [, process, type, f, value] = operation.exec(source) ?? [];
    if (process === undefined) return [];
    try {
      const form = {
        type: type!,
        process: readEdnValue(process),
        f: readEdnValue(f!),
        value: readEdnValue(value!),
      };
      return [{ value: form, line: i + 1 }];
    } catch (error) {
      if (!(error instanceof HistoryMistake)) throw error;
      throw new HistoryMistake(i + 1, error.message);
    }
  });
}

/** Reads one document from each line, and skips blank lines. */
function readNdjson(text: string): readonly Form[] {
  const forms: Form[] = [];
  text.split('\n').forEach((source, i) => {
    if (source.trim() !== '') forms.push({ value: parse(source, i + 1), line: i + 1 });
  });
  return forms;
}

/** Reads the elements of an array, each with the line on which it begins. */
function readJsonArray(text: string): readonly Form[] {
  const forms: Form[] = [];
  const end = /[\s,]*/y;
  const token = /"(?:[^"\\]|\\.)*"|[[\]{}]|[\s,]+|[^\s,"[\]{}]+/gsy;
  let line = 1;
  let depth = 0;
  let from = -1;
  let fromLine = 1;
  const take = (until: number): void => {
    if (from >= 0) forms.push({ value: parse(text.slice(from, until), fromLine), line: fromLine });
    from = -1;
  };
  for (let at = 0; at < text.length; at = token.lastIndex) {
    token.lastIndex = at;
    const [word] = token.exec(text) ?? [];
    if (word === undefined) throw new HistoryMistake(line, 'a string is not closed; expected "');
    const opens = word === '[' || word === '{';
    const closes = word === ']' || word === '}';
    const blank = /^[\s,]/.test(word);
    if (closes) depth -= 1;
    if (depth === 1 && from < 0 && !blank && at > 0 && !closes) [from, fromLine] = [at, line];
    if (opens) depth += 1;
    const ended = at + word.length;
    if (depth === 1 && from >= 0 && ((closes && ended > from) || (!opens && !blank))) take(ended);
    for (const char of blank ? word : '') if (char === '\n') line += 1;
    if (depth !== 0) continue;
    end.lastIndex = ended;
    end.exec(text);
    if (end.lastIndex === text.length) return forms;
    throw new HistoryMistake(line, 'something follows the history; expected its end');
  }
  const last = forms.at(-1)?.line ?? 1;
  const open = from >= 0 ? fromLine : last;
  throw new HistoryMistake(open, 'the file ends within what begins here; expected "]"');
}

function parse(source: string, line: number): Value {
  try {
    return JSON.parse(source) as Value;
  } catch (error) {
    const half = source.trim().length > 60 ? `${source.trim().slice(0, 60)}…` : source.trim();
    throw new HistoryMistake(line, `${half} is no JSON (${(error as Error).message}); expected an operation`);
  }
}
