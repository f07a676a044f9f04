import type { StatementEffect, TracedStatement } from '../../model/commit.ts';
import { traceSql } from '../../statements/effects.ts';
import type { WriteCommand } from './statement.ts';

/** The first row that fits the name of a write counts. */
const effects: readonly (readonly [RegExp, StatementEffect])[] = [
  [/POP|^B?[LS]MOVE$|GETDEL|^RENAME/, 'take'],
  [/DEL|REM|TRIM|^FLUSH|^UNLINK$|^SWAPDB$/, 'erase'],
  [/INCR|DECR|PUSH|INSERT|APPEND|^XADD$/, 'add'],
];
/** Any argument of these may be a key. Other commands have their key first. */
const withSeveralKeys =
  /^(?:DEL|UNLINK|EXISTS|COPY|SORT|BITOP|PFMERGE|XGROUP)$|^M[GS]ET|^RENAME|^XREAD|POP|MOVE|STORE$/;
/** The scanner cuts longer arguments, and other bytes have another spelling in a dataset. */
const wholeKey = /^[ -~]{0,127}$/;

export function traceCommand(command: WriteCommand, pattern: string): TracedStatement {
  const { name, args, isOpaque } = command;
  if (name === 'RL.SQL') return { ...traceSql(pattern.slice(name.length + 1)), pattern };
  const expiresNow = /^P?EXPIRE(?:AT)?$/.test(name) && Number(args[1]) <= 0;
  const kind = isOpaque
    ? 'call'
    : expiresNow
      ? 'erase'
      : (effects.find(([form]) => form.test(name))?.[1] ?? 'set');
  return { pattern, kind, ...findCommandKeys(command) };
}

export function findCommandKeys({ name, args, argCount }: WriteCommand): Pick<TracedStatement, 'keys'> {
  if (/^FLUSH|^(?:SWAPDB|KEYS|SCAN|RL\.QUERY)$/.test(name)) return {};
  const isScript = /^(?:EVAL|FCALL)/.test(name);
  const [from, length] = isScript ? [2, Number(args[1])] : [0, withSeveralKeys.test(name) ? argCount : 1];
  const keys = args.slice(from, from + length);
  // A script that gets `order:*` as its key looks for the keys itself.
  const isKnown = keys.every((key) => wholeKey.test(key) && !(isScript && key.includes('*')));
  return length > 0 && keys.length === length && isKnown ? { keys } : {};
}
