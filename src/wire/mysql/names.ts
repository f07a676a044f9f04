/**
 * Finds the names of tables and routines in MySQL code, with patterns instead of a parser. In the database `shop`, `call
 * pay(tax(1))` uses the procedure `shop.pay` and the function `shop.tax`. The caller looks the names up in the catalog.
 */
import type { MysqlStatement } from './statement.ts';

export interface MysqlName {
  readonly database: string;
  readonly name: string;
}

/** Sources of regular expressions: one name, and one that may have its database. */
export const namePart = '(?:`(?:[^`]|``)+`|"[^"]*"|[\\w$\\x80-\\uFFFF]+)';
export const namePath = `${namePart}(?: ?\\. ?${namePart})?`;
/** Captures a preceding CALL, the name, and a following `(`. */
const names = new RegExp(`(\\bcall(?: |(?=[\`"])))?(${namePath})( ?\\()?`, 'gi');
/** Code that runs statements which its text does not show. */
export const dynamicMysql = /(?<![`".@\w])(?:execute|xa commit)\b/i;

/** `bodyKind`: the kind of stored code that the name would be in its place. Any name without CALL or `(` may be a view. */
export interface NameUse extends MysqlName {
  readonly bodyKind: 'procedure' | 'function' | 'view';
}

/** Lists every word, also keywords: the catalog decides which of them exist. */
export function listNameUses(code: string, database: string): readonly NameUse[] {
  return Array.from(code.matchAll(names), ([, isCall, target, hasArguments]) => ({
    ...resolveName(target!, database),
    bodyKind: isCall ? 'procedure' : hasArguments ? 'function' : 'view',
  }));
}

/** Removes the quotes from `target`, and adds `database` if it names none. */
export function resolveName(target: string, database: string): MysqlName {
  const parts = target
    .match(new RegExp(namePart, 'g'))!
    .map((part) => part.replace(/^[`"](.*).$/, '$1').replaceAll('``', '`'));
  return { database: parts.at(-2) ?? database, name: parts.at(-1)! };
}

const createdOrDropped = new RegExp(
  `^(?:\\w+ ){1,4}?tables?\\b(?: if(?: not)? exists\\b)? ?(${namePath}(?: ?, ?${namePath})*)`,
  'i',
);

/** The tables that a CREATE or DROP names, each as `database.name` in lower case. */
export function findTemporaryTables({ wording, lexing }: MysqlStatement): readonly string[] {
  const [, list = ''] = createdOrDropped.exec(wording.pattern) ?? [];
  return Array.from(list.matchAll(new RegExp(namePath, 'g')), ([target]) => {
    const { database, name } = resolveName(target, lexing.database);
    return `${database}.${name}`.toLowerCase();
  });
}
