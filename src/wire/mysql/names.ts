/** Finds the names of tables and routines in the code of a statement. */
import type { MysqlStatement } from './statement.ts';

export interface MysqlName {
  readonly database: string;
  readonly name: string;
}

/** Sources of regular expressions: one name, and one that may have its database. */
export const namePart = '(?:`(?:[^`]|``)+`|"[^"]*"|[\\w$\\x80-\\uFFFF]+)';
export const namePath = `${namePart}(?: ?\\. ?${namePart})?`;
const names = new RegExp(`(\\bcall(?: |(?=[\`"])))?(${namePath})( ?\\()?`, 'gi');
/** Such code runs statements that it does not show. */
export const dynamicMysql = /(?<![`".@\w])(?:execute|xa commit)\b/i;

/** `bodyKind` says what the name is, if it has code. */
export interface NameUse extends MysqlName {
  readonly bodyKind: 'procedure' | 'function' | 'view';
}

/** Each word of the code, also those that are no names. */
export function listNameUses(code: string, database: string): readonly NameUse[] {
  return Array.from(code.matchAll(names), ([, isCall, target, hasArguments]) => ({
    ...resolveName(target!, database),
    bodyKind: isCall ? 'procedure' : hasArguments ? 'function' : 'view',
  }));
}

export function resolveName(target: string, database: string): MysqlName {
  const parts = target
    .match(new RegExp(namePart, 'g'))!
    .map((one) => one.replace(/^[`"](.*).$/, '$1').replaceAll('``', '`'));
  return { database: parts.at(-2) ?? database, name: parts.at(-1)! };
}

const createdOrDropped = new RegExp(
  `^(?:\\w+ ){1,4}?tables?\\b(?: if(?: not)? exists\\b)? ?(${namePath}(?: ?, ?${namePath})*)`,
  'i',
);

/** The tables that a CREATE or DROP names, as keys. */
export function findTemporaryTables({ wording, lexing }: MysqlStatement): readonly string[] {
  const [, list = ''] = createdOrDropped.exec(wording.pattern) ?? [];
  return Array.from(list.matchAll(new RegExp(namePath, 'g')), ([target]) => {
    const { database, name } = resolveName(target, lexing.database);
    return `${database}.${name}`.toLowerCase();
  });
}
