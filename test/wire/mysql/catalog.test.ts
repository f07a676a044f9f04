import { expect, test } from 'vitest';
import { mysqlGrammar } from '../../../src/lib/sql/mysql.ts';
import { MysqlCatalog } from '../../../src/wire/mysql/catalog.ts';
import { findMysqlEffect } from '../../../src/wire/mysql/effects.ts';
import { findMysqlSources } from '../../../src/wire/mysql/sources.ts';
import { MysqlStatement, readsMysqlDiagnostics, stripMysqlSql } from '../../../src/wire/mysql/statement.ts';

/** Each begins or ends like a word that the reader looks for. */
const names = ['calls', 'call_log', 'errors', 'updates', 'monkey', 'executed', 'from_x', '2fa', 'into_'];
const rows = [
  ...names.map((name) => ['BASE TABLE', 'app', name, 'InnoDB']),
  ['BASE TABLE', 'app', 'old', 'MyISAM'],
  ['FUNCTION', 'app', 'callback', 'begin delete from calls; return 1; end'],
  ['PROCEDURE', 'app', 'p', 'begin declare exit handler for sqlexception insert into errors values (1); end'],
  ['BASE TABLE', 'app', 'merged', 'MRG_MYISAM'],
  ['trigger', 'app', 'old', "begin set @a = 'can't'; delete from calls; end", 'DELETE'],
  ['trigger', 'app', 'monkey', 'delete from calls', 'UPDATE'],
];
const catalog = new MysqlCatalog(rows);
const findEffect = (sql: string, known = catalog) =>
  findMysqlEffect(
    { catalog: known, temporaryTables: new Set() },
    new MysqlStatement(Buffer.from(sql), { grammar: mysqlGrammar, hasAnsiQuotes: false, database: 'app' }),
  );

test.for(names)('a table may have the name %s', (name) => {
  const code = stripMysqlSql(`select error_count from/**/${name} where a = 'execute old'`, mysqlGrammar);
  expect(findMysqlSources(catalog, code, 'app')).toMatchObject({ tables: [{ name }], isComplete: true });
  expect(readsMysqlDiagnostics(code)).toBe(false);
  expect(findEffect(`insert into ${name} values (1)`)?.tables).toEqual([{ database: 'app', name }]);
});

test.for([
  ['select callback()', { tables: [{ name: 'calls' }] }],
  ['call`p`()', { tables: [{ name: 'errors' }] }],
  ['update old join calls using (id) set old.a = 1', { tables: null, cannotRollBack: true }],
  ['update errors join calls using (id) set calls.a = 1', { tables: null, cannotRollBack: false }],
  ['delete from old', { tables: null }],
  ['delete from merged', { tables: null }],
] as const)('the effect of %s', ([sql, effect]) => {
  expect(findEffect(sql)).toMatchObject(effect);
});

test('a long insert may end as an upsert, or with a function', () => {
  const sql = `insert into monkey values ${'(1), '.repeat(2000)} (1) on duplicate key update a = 1`;
  const withoutFunction = new MysqlCatalog(rows.filter(([kind]) => kind !== 'FUNCTION'));
  expect(findEffect(sql, withoutFunction)?.tables).toContainEqual({ database: 'app', name: 'calls' });
  expect(findEffect(sql)?.tables).toBeNull();
});

test.for([
  ['GRANT SELECT, INSERT ON `app`.* TO `u`@`%`', false],
  ['GRANT ALL PRIVILEGES ON `other`.* TO `u`@`%`', false],
  ['GRANT INSERT, TRIGGER ON `app`.* TO `u`@`%`', true],
  ['GRANT ALL PRIVILEGES ON *.* TO `u`@`%`', true],
] as const)('with %s, the tables of a write are known: %s', ([grant, isKnown]) => {
  expect(findEffect('delete from calls', new MysqlCatalog([...rows, [grant]]))?.tables !== null).toBe(
    isKnown,
  );
});
