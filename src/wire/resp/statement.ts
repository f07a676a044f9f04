/**
 * Formats a Redis write for users. Its `statement` is the command as one would type it into redis-cli. Its `pattern` leaves
 * out what differs between uses: `SET user:17:name Ann` has the pattern `SET user:*`. Only commands that may write become
 * statements, so AUTH, HELLO, ACL and CONFIG never show a password.
 */
import { escapeControls } from '../../lib/controls.ts';
import { tryOr } from '../../lib/try-or.ts';
import { SpelledWrites, spellingLimits } from '../../statements/commit-values.ts';
import type { ScriptNames } from './script-names.ts';
import type { Commit } from '../../model/commit.ts';

const argChars = 60;
const statementChars = 400;
const hashChars = 8;

/** A command that may write. */
export interface WriteCommand {
  readonly name: string;
  /** The starts of the first arguments, as latin1 text. `EVAL` has the hash in place of its script. */
  readonly args: readonly string[];
  readonly argCount: number;
  /** It is a script or an unknown command, which may write anything or nothing. */
  readonly isOpaque: boolean;
  /** It waits for data, as BLPOP does. */
  readonly isBlocking: boolean;
}

export type CommandText = Pick<Commit, 'statement' | 'pattern' | 'fullPattern'>;

/** `fullPattern` is present only if `pattern` leaves out the key. */
export function describeWrite({ name, args, argCount }: WriteCommand, scripts: ScriptNames): CommandText {
  const shown = dropPassword(name, args);
  const start = describeStart(name, shown, scripts);
  const rest = [...shown.slice(start.args).map(showArg), ...(argCount > shown.length ? ['…'] : [])];

  // A DEL of several kinds of keys gets the pattern `DEL *`, without its first key: a test fixture deletes keys in the
  // order of a SCAN, which differs from run to run.
  const mixesKeys =
    /^(?:DEL|UNLINK)$/.test(name) && args.some((key) => describeKey(name, key).pattern !== start.pattern);
  const pattern = rest.length === 0 || start.pattern.endsWith('*') ? start.pattern : `${start.pattern} *`;
  return {
    statement: cutText([start.statement, ...rest].join(' '), statementChars),
    ...(mixesKeys ? { pattern: `${name} *`, fullPattern: pattern } : { pattern }),
  };
}

/** The writes with their values, by which `sweep` compares the commits of two runs. */
export function spellCommands(writes: readonly WriteCommand[]): readonly string[] {
  const spelled = new SpelledWrites();
  for (const { name, args } of writes) {
    const values = dropPassword(name, args).map((arg) => cutText(arg, spellingLimits.valueBytes - 1));
    spelled.add([name, ...values].join());
  }
  return spelled.list();
}

/** The later arguments of MIGRATE may be a password. */
function dropPassword(name: string, args: readonly string[]): readonly string[] {
  return name === 'MIGRATE' ? args.slice(0, 5) : args;
}

/** The part of a command that says what it does, and the number of arguments in that part. */
function describeStart(
  name: string,
  [first, second]: readonly string[],
  scripts: ScriptNames,
): CommandText & { readonly args: number } {
  const command = showArg(name);
  if (first === undefined) return { statement: command, pattern: command, args: 0 };
  switch (name) {
    case 'EVAL':
    case 'EVALSHA': {
      const hash = showArg(first.slice(0, hashChars).toLowerCase());
      const start = scripts.findStart(first.toLowerCase());
      const title = start === undefined ? '' : ` (${showCode(start, argChars)})`;
      return { statement: `${name} ${hash}${title}`, pattern: `EVAL* ${hash}`, args: 1 };
    }
    case 'RL.SQL': {
      const statement = `${name} ${showCode(first, statementChars - argChars)}`;
      // Strings, numbers and a truncated last word become `*`.
      const pattern = statement.replaceAll(/(?:'[^']*(?:'|$))+|-?\b\d[\w.]*|\S*…$/g, '*');
      return { statement, pattern, args: 1 };
    }
    case 'FCALL':
      return { statement: `${name} ${showArg(first)}`, pattern: `${name} ${showArg(first)}`, args: 1 };
    case 'BITOP':
    case 'FUNCTION':
    case 'XGROUP':
    case 'XREADGROUP':
      if (second !== undefined) return { ...describeKey(`${name} ${showArg(first)}`, second), args: 2 };
  }
  return { ...describeKey(command, first), args: 1 };
}

/**
 * Keys often contain ids, which differ from run to run. So a pattern keeps only a key that is one plain word, or the plain
 * words at its start: `user:*` for `user:17:name` and for `user:ann`.
 */
function describeKey(command: string, key: string): CommandText {
  const shown = showArg(key);
  const isPlain = /^[a-z_]{1,24}$/.test(shown);
  const start = /^(?:\{?[A-Za-z_-]{1,20}\}?[:/])+|^[a-z]{1,20}[-_.]/.exec(shown)?.[0] ?? '';
  return { statement: `${command} ${shown}`, pattern: `${command} ${isPlain ? shown : `${start}*`}` };
}

function showArg(latin1: string): string {
  const text = cutText(escapeControls(decodeBytes(latin1)), argChars);
  return text === '' || text.includes(' ') ? `"${text}"` : text;
}

function showCode(latin1: string, chars: number): string {
  return cutText(escapeControls(decodeBytes(latin1).replaceAll(/\s+/g, ' ').trim()), chars);
}

/** Decodes UTF-8, and writes all other bytes as `\xff`. */
function decodeBytes(latin1: string): string {
  return latin1.replaceAll(/[\x80-\xff][\x80-\xbf]{0,3}/g, (bytes) => {
    const hex = bytes.replaceAll(/./gs, (byte) => `%${byte.charCodeAt(0).toString(16)}`);
    return tryOr(() => decodeURIComponent(hex), hex.replaceAll('%', '\\x'));
  });
}

function cutText(text: string, chars: number): string {
  return text.length <= chars ? text : `${text.slice(0, chars - 1).replace(/[\ud800-\udbff]$/, '')}…`;
}
