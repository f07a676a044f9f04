import { parse } from 'libpg-query';
import { expect, test } from 'vitest';
import { mysqlGrammar } from '../../src/lib/sql/mysql.ts';
import { pgGrammar } from '../../src/lib/sql/postgres.ts';
import { traceSql } from '../../src/statements/trace-sql.ts';
import { PgSql } from '../../src/wire/postgres/statements.ts';
import { traceCommand } from '../../src/wire/resp/trace-command.ts';
import { fc } from '../support/property.ts';

const trace = (sql: string, grammar = pgGrammar) => traceSql(sql, grammar, { pattern: '', isCut: false });
const sorted = (names: readonly string[]) => [...new Set(names.map((name) => name.toLowerCase()))].toSorted();

/** The fields that this test reads, of all types of nodes. */
interface ParseNode {
  relation: ParseNode;
  relname: string;
  funcformat: string;
  funcname: { String: { sval: string } }[];
  commandType: string;
  targetList?: { ResTarget: { name: string } }[];
}

/** The tables, calls and assigned columns according to PostgreSQL's own parser. */
async function parseNames(sql: string) {
  const found = {
    tables: [] as string[],
    sources: [] as string[],
    calls: [] as string[],
    assigned: [] as string[],
  };
  const visit = (node: ParseNode, type: string) => {
    if (/^(?:Insert|Update|Delete|Merge)Stmt$/.test(type)) found.tables.push(node.relation.relname);
    if (type === 'RangeVar') found.sources.push(node.relname);
    if (type === 'FuncCall' && node.funcformat === 'COERCE_EXPLICIT_CALL')
      found.calls.push(node.funcname.map((part) => part.String.sval).join('.'));
    if (type === 'UpdateStmt' || type === 'onConflictClause' || node.commandType === 'CMD_UPDATE')
      for (const { ResTarget } of node.targetList ?? []) found.assigned.push(ResTarget.name);
    for (const [name, child] of Object.entries(node))
      if (typeof child === 'object' && name !== 'lockingClause') visit(child as ParseNode, name);
  };
  visit((await parse(sql)) as ParseNode, '');
  return Object.values(found).map(sorted);
}

function traceNames(sql: string) {
  const { tables, sources, calls, assigned } = trace(sql);
  // These look like calls, but PostgreSQL's grammar has rules of their own for them.
  const named = calls.filter((name) => !['coalesce', 'greatest', 'extract', 'substring'].includes(name));
  return [tables, sources, named, assigned.map(({ column }) => column)].map(sorted);
}

/** Each `#` stands for an expression. */
const statements = [
  ['read', 'select #, # as "from" from a, s."B" b left join c using (id) where # order by 1, # limit 1'],
  ['read', 'select distinct on (id) # from (a join b on #), lateral (select #) x (n) for update of a, b'],
  ['read', 'with recursive r (n) as (values (#) union select # from r), q as (table a) select # from q'],
  ['read', 'select # from (values (1, 2), (3, 4)) v (a, b), unnest(#) as u (c) group by a, b'],
  ['read', "(select 'delete from a', # /* update b set c = 1 */) union all (select 1, update from c)"],
  ['call', 'select id, pay(id) from t where #'],
  ['call', 'with x as (select #) select wipe_all()'],
  ['call', 'select * from a cross join lateral billing."count"(#)'],
  ['add', 'insert into "a ""b" as t (id, "set") values (#, #), (1, default) returning id, #'],
  ['add', 'with w as materialized (insert into a select # from b returning *) select # from w'],
  ['add', 'update t set n = n::int + 1, m = # where #'],
  ['add', "update t set j = jsonb_set(j, '{n}', to_jsonb((j->>'n')::int - 1)) where #"],
  ['add', 'update only t x set (m, n) = (#, fee(x.n)) from u, v where #'],
  ['add', 'insert into a values (#) on conflict (id) where # do update set m = #, n = a.n + excluded.n'],
  ['set', 'insert into a (n) select # from b on conflict (id) do update set n = excluded.n + 1, m = #'],
  ['set', "update t set n = u.n + 1, j = j->'a', k = greatest(k, 1 + 2), set = #, l[i] = # from u"],
  ['add', 'with c as (select # from a for update) update a set n = c.n - 1 from c'],
  ['set', 'with q as (select # from b) update a set m = # returning m, n'],
  [
    'set',
    'merge into a using b on # when matched then update set m = #, n = 1 when not matched then insert (m, k) values (#, 1)',
  ],
  ['set', 'explain (analyze) update a set m = #'],
  ['erase', 'prepare p (int) as delete from only a x using b, c where #'],
  ['take', 'with d as (delete from a where # returning *) insert into b select * from d'],
] as const;

test.for(statements)('%s: %s', async ([kind, template]) => {
  expect(trace(template.replaceAll('#', '1')).kind).toBe(kind);
  const wrappers = fc.constantFrom(
    ...['f(#)', 's.g(1, #)', '(#)::numeric(9, 2)', 'cast(# as character varying(9))', 'array[#, 2]', '# + m'],
    ...['(# is distinct from k)', 'extract(year from #)', 'substring(# from k for l)', 'coalesce(k, #)'],
    ...['(select # from y, z where k = 1)', '(k in (#, 2))', 'case when k = 1 then (#) else l end'],
    ...['count(*) filter (where #) over (partition by (k), l)', "replace(#, 'select', $$ from x; $$)"],
  );
  const expression = fc
    .array(wrappers, { maxLength: 3 })
    .map((all) => all.reduce((inner, outer) => outer.replace('#', () => inner), '$1'));
  await fc.assert(
    fc.property(fc.iterator(expression, { minLength: Infinity }), async (expressions) => {
      const sql = template.replaceAll('#', () => expressions.next().value as string);
      expect(traceNames(sql), sql).toEqual(await parseNames(sql));
    }),
  );
});

test.for([
  ['import foreign schema s from server x into y', 'call', ''],
  ['explain delete from a', 'other', ''],
  ['copy a (n) from stdin', 'add', 'a'],
  ['copy a to stdout', 'read', ''],
  ['truncate table only a, s.b restart identity', 'erase', 'a,b'],
  ['drop schema if exists "A-1", b cascade', 'erase', 'a-1,b'],
  ['alter table a add n int, add m int', 'schema', 'a'],
  ['select json_agg(n), jsonb_set(j), pg_advisory_lock(1), pg_catalog.format_type(1) from a', 'read', ''],
  ['select json_import_order($1)', 'call', ''],
  ['select json_api.delete_user(1)', 'call', ''],
  ['update a set doc = jsonb_merge_deep(doc, $1)', 'set', 'a'],
  ['select pg_charge(1)', 'call', ''],
  ['select pg_temp.now()', 'call', ''],
  ["select pg_catalog.setval('s', 1)", 'call', ''],
] as const)('%s is of the kind %s, and writes to: %s', ([sql, ...expected]) => {
  expect([trace(sql).kind, trace(sql).tables.join()]).toEqual(expected);
});

test.for([
  ['insert into `a` (n) values (?) on duplicate key update n = values(n) + 1', 'set', 'a'],
  ['insert a set n = 1 on duplicate key update m = "n + 1", `n` = `n` + 1', 'add', 'a'],
  ['update low_priority a join d.b x using (id) set x.n = x.n - 1.5', 'add', 'a,b'],
  ["load data local infile 'f' into table a (n, m)", 'add', 'a'],
  ['set @x = charge(1)', 'call', ''],
  ["set sql_mode = concat(@@sql_mode, ',STRICT_ALL_TABLES')", 'other', ''],
  ["select json_unquote(json_extract(j, '$.a')) from a", 'read', ''],
  ['set statement max_statement_time = 1 for replace into a values (1)', 'set', 'a'],
] as const)('on MySQL, %s is of the kind %s, and writes to: %s', ([sql, ...expected]) => {
  const { kind, tables } = trace(sql, mysqlGrammar);
  expect([kind, tables.join()]).toEqual(expected);
});

test('the end of a long statement counts, and a statement without its end may write', () => {
  const read = (text: string) =>
    new PgSql(Buffer.from(text), 0, { encoding: 'UTF8', hasEscapes: false }).statements[0]!.traced;
  expect(read(`insert into a values ${'(1), '.repeat(9000)}('…') on conflict do nothing\0`)).toMatchObject({
    kind: 'set',
    isCut: false,
  });
  expect(read('select id, na')).toMatchObject({ kind: 'call', isCut: true });
});

test('any sequence of tokens gets a description', async () => {
  const words = fc.constantFrom(...statements.flatMap(([, sql]) => sql.match(/\w+|\S/g)!));
  await fc.assert(
    fc.property(fc.array(words, { size: 'medium' }), (all) => trace(all.join(' ')).kind !== undefined),
    { numRuns: 2000 },
  );
});

test('a statement that is cut anywhere gets a description', () => {
  for (const [, sql] of [...statements, ['', 'update t set "a" = 1, "b" = 2']])
    for (let end = 0; end < sql.length; end += 1) expect(() => trace(sql.slice(0, end))).not.toThrow();
});

test.for([
  ['begin; delete from a; commit', 'erase'],
  ['update b set n = 1; insert into a values (1)', 'add'],
] as const)('RL.SQL "%s" is of the kind %s', ([sql, kind]) => {
  expect(
    traceCommand({ name: 'RL.SQL', args: [sql], argCount: 1, isOpaque: false, isBlocking: false }, '').kind,
  ).toBe(kind);
});
