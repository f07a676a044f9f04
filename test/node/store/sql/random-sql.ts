import type { Rng } from '../../../../src/lib/rng.ts';
import type { WriteOp } from '../../../../src/replication/requests/request.ts';

const values = [
  ...['1', '2', '3', '1.0', '-0.0', '0.1 + 0.2', '9e999', '92233720368547758', 'null'],
  ...["'1'", "'a'", "'A'", "'a' || char(0) || 'b'", "'é;😀'", "x'00ff'", "x''", 'zeroblob(3000)'],
  ...[
    'random()',
    'randomblob(3)',
    "datetime('now', 'subsec')",
    'current_timestamp',
    "date(x'6e6f77')",
    'last_insert_rowid()',
  ],
];

const definitions = [
  '(a, b)',
  '(a integer primary key, b)',
  '(a integer primary key autoincrement, b default (random()))',
  '(a text collate nocase primary key, b real)',
  '(a, b, primary key (b, a))',
  '(a, b unique, primary key (a)) without rowid',
  '(a any, b any, primary key (a)) strict',
  '(a unique on conflict replace, b unique on conflict ignore)',
  '(a, b check (b is not 3), g as (typeof(a)), rowid, __proto__)',
  '(a primary key, b references t1 on delete cascade)',
  'as select random() as a, 1 as b union all select 2, 2',
];

/** A transaction or a write of a key. Many of them fail, because they do not know the schema. */
export function drawWrite(rng: Rng): WriteOp {
  if (rng.chance(0.1)) return { kind: 'incr', key: rng.pick(['x', 'y']), by: '2' };
  if (rng.chance(0.03)) return { kind: 'del', keys: ['x', 'y'] };
  return {
    kind: 'sql',
    sql: Array.from({ length: rng.pick([1, 1, 1, 2, 3]) }, () => drawStatement(rng)).join(';'),
  };
}

function drawStatement(rng: Rng): string {
  const table = (): string => rng.pick(['t1', 't2', 't3']);
  const value = (): string => rng.pick(values);
  const where = (): string => rng.pick(['true', `a is ${value()}`, `b is not ${value()}`, 'random() > 0']);
  const rule = (): string => rng.pick(['', '', 'or replace', 'or ignore', 'or fail']);
  const insert = (): string => `insert ${rule()} into ${table()} (a, b) values (${value()}, ${value()})`;
  const update = (): string =>
    `update ${rule()} ${table()} set ${rng.pick(['a', 'b'])} = ${value()} where ${where()}`;
  const remove = (): string => `delete from ${table()} where ${where()}`;
  const create = (): string => `create table if not exists ${table()} ${rng.pick(definitions)}`;
  const changeRows = (): string => rng.pick([insert, insert, insert, insert, update, update, remove])();
  const event = `${rng.pick(['after', 'after', 'before'])} ${rng.pick(['insert', 'update', 'delete'])}`;
  if (rng.chance(0.7)) return changeRows();
  return rng.pick([
    ...[create, create, create, create],
    () => `drop table ${table()}`,
    () => `update ${table()} set oid = oid + 100 where ${where()}`,
    () => `alter table ${table()} add column c default 5`,
    () => `alter table ${table()} drop column c`,
    () => `alter table ${table()} rename to ${table()}`,
    () => `create ${rng.pick(['', 'unique'])} index i${rng.below(2)} on ${table()} (b)`,
    () => `create trigger g${rng.below(4)} ${event} on ${table()} begin ${changeRows()}; end`,
    () =>
      `create trigger g${rng.below(4)} ${event} on ${table()} begin select raise(ignore) where random() > 0; end`,
    () => `drop trigger g${rng.below(4)}`,
    () => 'create view keys as select * from kv',
    () => `insert into ${table()} (a, b) select key, value from kv order by key`,
  ])();
}
