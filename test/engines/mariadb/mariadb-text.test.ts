import { expect, test } from 'vitest';
import { containsGtid, cutGtidState, formatGtids, parseGtids } from '../../../src/engines/mariadb/gtid.ts';
import { splitMysqlStatements } from '../../../src/engines/mysql-family/sql-text.ts';
import type { ColumnValue } from '../../../src/replication/log/entry.ts';

function split(sql: string, ...params: readonly ColumnValue[]): readonly string[] | string {
  const statements = splitMysqlStatements(sql, params);
  return typeof statements === 'string' ? statements : statements.map(({ text }) => text);
}

test('strings, names and comments of MariaDB hide semicolons and parameters', () => {
  expect(split("select 'a\\';?', `b;?`, ? # c;?\n; select 1--1; /* ; */", "it's \\")).toEqual([
    "select 'a\\';?', `b;?`, 'it''s \\\\' # c;?",
    'select 1--1',
  ]);
  expect(split('select ?, ?', 1)).toMatch(/2 of `\?`.* 1 parameters/);
});

test('a backslash follows the sql_mode, also after the request has changed that', () => {
  expect(splitMysqlStatements("select '\\', ?", ["\\'"], 'NO_BACKSLASH_ESCAPES')).toMatchObject([
    { text: "select '\\', '\\'''" },
  ]);
  expect(split('set sql_mode = @other; select ?', '\\')[1]).toBe("select _utf8mb4 x'5c'");
});

test('the body of a trigger stays in one piece, and BEGIN and COMMIT around a request are left out', () => {
  const trigger = 'create trigger g before insert on t for each row begin set new.a = 1; set new.b = 2; end';
  expect(split(`select 1; ${trigger}`)).toEqual(['select 1', trigger]);
  expect(split('BEGIN; delete from t; COMMIT;')).toEqual(['delete from t']);
});

test('a log contains a GTID only if it has the same server that far', () => {
  const state = parseGtids('0-2-20,0-1-9');
  const has = (text: string): boolean => containsGtid(state, parseGtids(text)[0]!);
  expect(['0-1-9', '0-1-10', '0-2-15', '0-3-5'].map(has)).toEqual([true, false, true, false]);
});

test('a copy keeps the earlier branches of its source, and not the later ones', () => {
  expect(formatGtids(cutGtidState(parseGtids('0-1-9,0-2-20,0-3-30'), parseGtids('0-2-15')))).toBe(
    '0-1-9,0-2-15',
  );
});
