/**
 * Describes a Redis command in the terms that `sweep` also uses for SQL, when it looks for writes that a retry has repeated.
 * `HINCRBY stock tea 1` has the kind `add` (it has more effect each time), the key `stock`, and accumulates the field `tea`.
 */
import { listSpans } from '../../lib/sql/split.ts';
import { sqliteGrammar } from '../../lib/sql/sqlite.ts';
import type { StatementEffect, TracedStatement } from '../../model/commit.ts';
import { spellingLimits } from '../../statements/commit-values.ts';
import { mayChangeData } from '../../statements/effects.ts';
import { traceSql } from '../../statements/trace-sql.ts';
import { writeLatin1 } from '../latin1.ts';
import { readUtf8 } from '../utf8.ts';
import type { WriteCommand } from './statement.ts';

/** The first entry that matches the name of a write counts. `take` removes data and returns them. Any other write is a `set`. */
const effects: readonly (readonly [RegExp, StatementEffect])[] = [
  [/POP|^B?[LS]MOVE$|GETDEL|^RENAME/, 'take'],
  [/DEL|REM|TRIM|^FLUSH|^UNLINK$|^SWAPDB$/, 'erase'],
  [/INCR|DECR|PUSH|INSERT|APPEND|^XADD$/, 'add'],
];
/** Any argument of these may be a key. Other commands have their key first. */
const withSeveralKeys =
  /^(?:DEL|UNLINK|EXISTS|COPY|SORT|BITOP|PFMERGE|XGROUP)$|^M[GS]ET|^RENAME|^XREAD|POP|MOVE|STORE$/;
/**
 * The keys that can be compared with the keys of a snapshot: short ones in printable ASCII. The proxy truncates longer
 * keys, and a snapshot spells other bytes differently.
 */
const wholeKey = /^[ -~]{0,127}$/;

export function traceCommand(
  command: WriteCommand,
  pattern: string,
  kind = classifyWrite(command),
): TracedStatement {
  const { name, args } = command;
  const [first = '', ...options] = args;
  if (name === 'RL.SQL') return traceSqlScript(first, pattern);
  const hasTtl = /^P?SETEX$/.test(name) || (name === 'SET' && options.some((arg) => /^[EP]X$/i.test(arg)));
  return {
    pattern,
    kind,
    verbs: [name.toLowerCase()],
    tables: [],
    sources: [],
    ...findCommandKeys(command),
    calls: [],
    assigned: listHashFields(command),
    clauses: hasTtl ? ['ttl'] : [],
    isCut: false,
  };
}

/** Of the statements of an `RL.SQL`, one write stands for all. `isCut` then says that its lists are incomplete. */
function traceSqlScript(latin1: string, pattern: string): TracedStatement {
  const sql = readUtf8(writeLatin1(latin1));
  const isCut = latin1.length >= spellingLimits.valueBytes;
  const trace = (text: string): TracedStatement => traceSql(text, sqliteGrammar, { pattern, isCut });
  const writes = Array.from(listSpans(sql, sqliteGrammar), ({ from, to }) =>
    trace(sql.slice(from, to)),
  ).filter(mayChangeData);
  const main =
    writes.find(({ kind }) => kind === 'erase') ?? writes.find(({ kind }) => kind === 'add') ?? writes[0];
  return { ...(main ?? trace(sql)), isCut: isCut || writes.length > 1 };
}

/** The fields that an HSET or HINCRBY assigns. Empty if the proxy has not kept all arguments. */
function listHashFields({ name, args, argCount }: WriteCommand): TracedStatement['assigned'] {
  if (!/^(?:HM?SET$|HINCRBY)/.test(name) || args.length < argCount) return [];
  const oldValue = name.endsWith('SET') ? 'unused' : 'accumulated';
  return args
    .filter((_, at) => at % 2 === 1)
    .map((field) => ({ column: readUtf8(writeLatin1(field)).toLowerCase(), oldValue }));
}

function classifyWrite({ name, args, isOpaque }: WriteCommand): StatementEffect {
  if (isOpaque) return 'call';
  if (/^P?EXPIRE(?:AT)?$/.test(name) && Number(args[1]) <= 0) return 'erase';
  if (/^(?:ZADD|BITFIELD)$/.test(name) && args.some((arg) => /^INCR(?:BY)?$/i.test(arg))) return 'add';
  return effects.find(([form]) => form.test(name))?.[1] ?? 'set';
}

/** No `keys` unless the command names all keys that it touches. */
function findCommandKeys({ name, args, argCount }: WriteCommand): Pick<TracedStatement, 'keys'> {
  if (/^FLUSH|^(?:SWAPDB|KEYS|SCAN|RL\.QUERY)$/.test(name)) return {};
  const isScript = /^(?:EVAL|FCALL)/.test(name);
  // A script has the number of its keys as its second argument, and then the keys.
  const from = isScript ? 2 : 0;
  const length = isScript ? Number(args[1]) : withSeveralKeys.test(name) ? argCount : 1;
  const keys = args.slice(from, from + length);
  // A script that gets `order:*` as its key looks for the keys itself.
  const isKnown = keys.every((key) => wholeKey.test(key) && !(isScript && key.includes('*')));
  return length > 0 && keys.length === length && isKnown ? { keys } : {};
}
