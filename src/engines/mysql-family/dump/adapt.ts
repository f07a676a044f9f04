/**
 * Changes the statements of a dump that do not fit a cluster of replab. For example, `SET @@SESSION.SQL_LOG_BIN = 0` is left
 * out, because the followers would not get the data, and `DEFINER=root@localhost` becomes `DEFINER=CURRENT_USER`.
 * Most patterns match a statement's `outline`: its first words in lower case, without comments and quotes.
 */
import { mysqlLogins } from '../accounts.ts';
import { mysqlGrammar } from '../../../lib/sql/mysql.ts';
import { blankComments, replaceTokens } from '../../../lib/sql/split.ts';
import type { DumpAdaptation } from '../../../cluster/init/dumps/contract.ts';

const steersReplication =
  /^(?:change (?:master|replication)|(?:start|stop) (?:all )?(?:slave|replica)|set (?:@@)?(?:global|session)?[ .]?(?:sql_log_bin|gtid_slave_pos|gtid_purged)\b)/;
const changesReservedLogin = new RegExp(
  `^(?:(?:create|alter|drop) (?:or replace )?user(?: if (?:not )?exists)?|grant .* to|revoke .* from|set (?:password|default role .*) for) (?:(?:${mysqlLogins.join('|')})@127\\.0\\.0\\.1|(?:root|mysql(?:\\.\\w+)?|mariadb\\.sys)@localhost)`,
);
const hasDefiner =
  /^(?:create|alter) (?:or replace )?(?:algorithm ?= ?\w+ )?definer ?= ?(?! |current_|replab@127\.0\.0\.1)/;
const namePart = /(?:`(?:[^`]|``)*`|'[^']*'|"[^"]*"|[\w.$%-]+)/.source;
const definer = new RegExp(String.raw`definer\s*=\s*${namePart}(?:\s*@\s*${namePart})?`, 'i');
const setsGlobal = /^set (?:@@)?(?:global|persist(?:_only)?)[ .]/;
const grantsAll = /^grant\s+all(?:\s+privileges)?(?=\s+on\s+\*\.\*)/i;

export const namesDatabase = /^(create|drop) (?:database|schema) (?:if (?:not )?exists )?(\S+)/;
const setsOtherEncoding =
  /^set (?:names|character set|charset|.*\bcharacter_set_client ?=) ?(?! |utf8|default|@)/;

/** `outline` is that of a `CREATE DATABASE`. */
export function setsDatabaseOptions(outline: string): boolean {
  return /\b(?:char|character|charset|collate|comment)\b/.test(outline.replace(namesDatabase, ''));
}

/** `CREATE DATABASE IF NOT EXISTS app CHARSET latin1` becomes `ALTER DATABASE app CHARSET latin1`. */
export function alterInsteadOfCreate(text: string): string {
  let count = 0;
  return replaceTokens(text, mysqlGrammar, (token) => {
    count += 1;
    if (count === 1) return 'ALTER';
    return count <= 5 && /^(?:if|not|exists)$/i.test(token) ? '' : undefined;
  });
}

/**
 * Whether the statement needs the loader's own session. As a plain request, like those of `replab sql`, it would have
 * another meaning, or fail after earlier statements have committed.
 */
export function needsMysqlSession({ text, outline }: Readonly<Record<'text' | 'outline', string>>): boolean {
  return (
    setsOtherEncoding.test(outline) ||
    (/^create (?:database|schema) if not exists /.test(outline) && setsDatabaseOptions(outline)) ||
    (/^(?:create|alter|insert|replace|update|delete|set)\b/.test(outline) &&
      text.includes('utf8mb4_0900_') &&
      replaceMysqlCollations(text).text !== text)
  );
}

export function needsMysqlAdaptation(outline: string): boolean {
  return [
    steersReplication,
    changesReservedLogin,
    hasDefiner,
    grantsAll,
    /^create (?:database|schema)(?: if not exists)? (?!replab\b|if )/,
    setsGlobal,
  ].some((pattern) => pattern.test(outline));
}

/** `rights`: the global rights of the user who loads. */
export function adaptMysqlStatement(text: string, outline: string, rights: string): DumpAdaptation {
  if (steersReplication.test(outline))
    return {
      text: '',
      warning: 'Statements that steer replication are left out, so that all nodes get the data.',
    };
  if (setsGlobal.test(outline))
    return {
      text: '',
      warning: 'SET GLOBAL is left out, because it reaches only one node. --config reaches all.',
    };
  if (changesReservedLogin.test(outline))
    return {
      text: '',
      warning: 'The accounts of replab and of the server keep their passwords and their rights.',
    };
  if (hasDefiner.test(outline))
    return {
      text: replaceCode(text, definer, 'DEFINER=CURRENT_USER'),
      warning: 'Views, triggers, routines and events have the user replab as their DEFINER.',
    };
  if (grantsAll.test(outline))
    return {
      text: replaceCode(text, grantsAll, `GRANT ${rights}`),
      warning: 'GRANT ALL ON *.* gives the rights of the user replab, so followers still refuse writes.',
    };
  // A follower would give the role to a new account without a name.
  if (outline.startsWith('grant '))
    return { text: replaceCode(text, /\bto\s+current_user\b(?:\(\))?/i, "TO replab@'127.0.0.1'") };
  return { text };
}

/** A comment may stand between the words of `pattern`. */
function replaceCode(text: string, pattern: RegExp, other: string): string {
  const found = pattern.exec(blankComments(text, mysqlGrammar));
  return found === null
    ? text
    : text.slice(0, found.index) + other + text.slice(found.index + found[0].length);
}

/** MariaDB knows the collations of MySQL 8 only from version 11.4.5 on, as aliases of these replacements. */
export function replaceMysqlCollations(text: string): DumpAdaptation {
  return {
    text: replaceTokens(text, mysqlGrammar, (token) =>
      /^\W?utf8mb4_0900_\w+\W?$/.test(token)
        ? token.replace('0900_bin', 'nopad_bin').replace('0900_', 'uca1400_nopad_')
        : undefined,
    ),
    warning: 'The collations utf8mb4_0900_* of MySQL are replaced by the closest ones of MariaDB.',
  };
}
