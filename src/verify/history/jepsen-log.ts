/**
 * Reads a history from the text log of a Jepsen test, or from its `history.txt`. An operation is a line with a process,
 * a type, an `f` and a value, such as `INFO jepsen.util - 3 :ok :read 7`. It becomes the same map as in an EDN history.
 * Other lines are skipped and counted, but the remains of a damaged operation are an error.
 */
import { readEdnValue, type Form } from './edn.ts';
import { shortText } from './events.ts';
import { HistoryMistake } from './mistake.ts';
import type { SkipCounter } from './skipped.ts';
import type { Value } from './value.ts';

/** Process, type, f and value between tabs. A logger may put text before them, and an error may follow. */
const withTabs = /(?:^|\s)(\S+) *\t+:(invoke|ok|fail|info) *\t+([^\t]+)\t+([^\t]*)/i;
/** The same after a terminal or an editor has turned the tabs into spaces. */
const withSpaces =
  /(?:^|[-:]\s)\s*(\d+|:nemesis|"?[a-z][\w-]*"?)\s+:(invoke|ok|fail|info)\s+(:\S+)\s+(\S.*)/i;
/** The remains of an operation that was cut or garbled, such as `3 :ok` without the rest. */
const damaged =
  /(?:^|\s)\d+(?:\t:|\s+:(?:invoke|ok|fail|info)\b(?!-))|(?:^|\t):(?:invoke|ok|fail|info)(?:\t|$)|\t(?:invoke|ok|fail)\t/i;

/** Whether a text has operations as Jepsen logs them. A text that begins like EDN does not, but `[main] …` may. */
export function isJepsenLog(text: string): boolean {
  return (
    !/^(?:[{(#;,]|\[(?!\w))/.test(text) &&
    text.split('\n').some((line) => withTabs.test(line) || withSpaces.test(line))
  );
}

export function readJepsenLog(text: string, skipped: SkipCounter): readonly Form[] {
  return text.split('\n').flatMap((source, i): readonly Form[] => {
    try {
      const value = readOperation(source, () => skipped.add('repeat', i + 1));
      if (value === null && source.trim() !== '') skipped.add('text', i + 1);
      return value === null ? [] : [{ value, line: i + 1 }];
    } catch (error) {
      if (!(error instanceof HistoryMistake)) throw error;
      // `readOperation` sees only one line, so its errors lack the line number.
      throw new HistoryMistake(i + 1, error.message);
    }
  });
}

/** Null: the line is about something else. */
function readOperation(source: string, onRepeat: () => void): Value {
  const tabbed = withTabs.exec(source);
  const [, rawProcess, type = '', f = '', value = ''] = tabbed ?? withSpaces.exec(source) ?? [];
  if (rawProcess === undefined) {
    if (!damaged.test(source)) return null;
    throw new HistoryMistake(
      1,
      `${shortText(source.trim().slice(-50))} is part of an operation; expected process, type, f and value`,
    );
  }
  // Some loggers put no space after their own text.
  const process = /:(\d+)$/.exec(rawProcess)?.[1] ?? rawProcess.replaceAll(/^:|"/g, '');
  const isFault = process.endsWith('nemesis') && type === 'info';
  // Without tabs, nothing separates the value from the error of an operation that is not ok.
  const mayHaveError = tabbed === null && /fail|info/i.test(type);
  return {
    type,
    process,
    f: readEdnValue(f, onRepeat),
    value: isFault ? null : readEdnValue(value, onRepeat, mayHaveError),
  };
}
