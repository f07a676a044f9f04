/** Tables for `diff-damage.test.ts`. Each has one kind of damage, so that no other kind makes `diff` look at its rows. */
import type { Rng } from '../../src/lib/rng.ts';

export type Dialect = 'postgres' | 'mysql';

export interface DamagedTable {
  readonly name: string;
  readonly key: readonly string[];
  readonly create: string;
  readonly damage: string;
}

/** `diff` may read a small table whole. */
const size = 3000;
/** A table without a key has each row three times. All tables have the ids below this. */
const ids = size / 3;

export const createNumbers = `create table numbers (n integer primary key);
  insert into numbers values ${Array.from({ length: size }, (_, n) => `(${n})`).join()}`;

const shapes = { keyed: ['id'], composite: ['region', 'label'], keyless: [] } as const;
type Shape = keyof typeof shapes;
const shapeNames = Object.keys(shapes) as readonly Shape[];

/** A column, with its value in one row before and after the damage. */
type Cell = readonly [type: string, before: string, after: string];
type CellDamages = Readonly<Record<string, readonly Cell[]>>;

const moveBorder = (type: string, separator: string): readonly Cell[] => [
  [type, `'a${separator}b'`, "'a'"],
  [type, "'c'", `'b${separator}c'`],
];

const commonCells: CellDamages = {
  null_to_empty: [['text', 'null', "''"]],
  null_to_word: [['text', 'null', "'NULL'"]],
  null_moves: [
    ['text', 'null', "'a'"],
    ['text', "'a'", 'null'],
  ],
  border: moveBorder('text', ''),
  border_comma: moveBorder('text', ','),
  border_digits: [
    ['integer', '12', '1'],
    ['integer', '3', '23'],
  ],
  float_bit: [['float4', '1.5', String(1.5 + 2 ** -23)]],
  double_bit: [['float8', '1.5', String(1.5 + 2 ** -52)]],
  // Longer than the `group_concat_max_len` that replab sets.
  long_text: [['longtext', "concat(repeat('x', 1100000), 'a')", "concat(repeat('x', 1100000), 'b')"]],
};

const respell = (type: string): CellDamages => ({
  letter_case: [[type, "'tea'", "'Tea'"]],
  accent: [[type, "'tea'", "'téa'"]],
  trailing_space: [[type, "'tea'", "'tea '"]],
});

const moments = ["'2020-01-02 03:04:05.000001'", "'2020-01-02 03:04:05.000002'"] as const;
const documents = [`'{"a": [1, null]}'`, `'{"a": [1, "null"]}'`] as const;

export const createPgTypes = `create domain longtext as text;
  create function local_day(timestamptz) returns date immutable language sql as 'select $1::date';
  create collation loose (provider = icu, locale = 'und-u-ka-shifted-ks-level1', deterministic = false)`;

const ownCells: Readonly<Record<Dialect, CellDamages>> = {
  postgres: {
    ...respell('text collate loose'),
    border_quote: moveBorder('text', '","'),
    border_nul: moveBorder('bytea', '\\000'),
    microsecond: [['timestamptz', ...moments]],
    invalid_utf8: [['bytea', "'\\x61fe'", "'\\x61ff'"]],
    bits: [['bit(8)', "b'11111110'", "b'11111111'"]],
    document: [['jsonb', ...documents]],
  },
  mysql: {
    ...respell('varchar(9) collate utf8mb4_general_ci'),
    border_quote: moveBorder('text', "'',''"),
    border_nul: moveBorder('text', '\\0'),
    microsecond: [['timestamp(6) null', ...moments]],
    invalid_utf8: [
      ['blob', "x'61fe'", "x'61ff'"],
      ['char(5) charset utf8mb4', "'é'", "'é'"],
    ],
    bits: [['bit(8)', "b'11111110'", "b'11111111'"]],
    document: [['json', ...documents]],
    latin: [
      ['text charset latin1', "'é'", "'è'"],
      ['text charset utf8mb4', "'😀'", "'😀'"],
    ],
    // CONCAT refuses to mix the last two collations.
    beside_latin: [
      ['text charset latin1', "'é'", "'é'"],
      ['text collate utf8mb4_general_ci', "'😀'", "'😁'"],
      ['text collate utf8mb4_unicode_ci', "'é'", "'é'"],
    ],
  },
};

export function planTables(dialect: Dialect, rng: Rng): readonly DamagedTable[] {
  const ofCells = Object.entries({ ...commonCells, ...ownCells[dialect] }).map(([kind, cells]) => {
    const shape = rng.pick(shapeNames);
    const [name, id] = [`${kind}_${shape}`, rng.below(ids)];
    const columns = cells.map(([type], i) => `c${i} ${type}`).join();
    const assign = (side: 1 | 2): string =>
      `update ${name} set ${cells.map((cell, i) => `c${i} = ${cell[side]}`).join()}`;
    return {
      name,
      key: shapes[shape],
      create: `${createTable(name, shape, columns)}; ${insertRows(name, shape)}; ${assign(1)} where id = ${id}`,
      damage: `${assign(2)} ${pickCopies(dialect, name, id, 1)}`,
    };
  });
  return [...ofCells, planGeneratedDamage(dialect, rng), ...planRowDamages(dialect, rng)];
}

/** A row is written again in another time zone, so that only its stored generated column changes. */
function planGeneratedDamage(dialect: Dialect, rng: Rng): DamagedTable {
  const name = 'generated_keyed';
  const [type, setZone] =
    dialect === 'mysql' ? ['timestamp null', 'set time_zone ='] : ['timestamptz', 'set time zone interval'];
  const columns = `at ${type}, day date generated always as (${dialect === 'mysql' ? 'date' : 'local_day'}(at)) stored`;
  const id = rng.below(ids);
  const write = (at: string): string =>
    `delete from ${name} where id = ${id}; insert into ${name} (id, at) values (${id}, '${at}')`;
  return {
    name,
    key: shapes.keyed,
    create: `${createTable(name, 'keyed', columns)}; ${insertRows(name, 'keyed')}; ${write('2020-01-01 23:00')}`,
    damage: `${setZone} '+02:00'; ${write('2020-01-02 01:00')}; ${setZone} '+00:00'`,
  };
}

function planRowDamages(dialect: Dialect, rng: Rng): readonly DamagedTable[] {
  const plan = (
    kind: string,
    among: readonly Shape[],
    damage: (name: string, shape: Shape) => string,
    filter?: string,
  ): readonly DamagedTable[] =>
    among.map((shape) => {
      const name = `${kind}_${shape}`;
      const create = `${createTable(name, shape, 'item text')}; ${insertRows(name, shape, filter)};
        update ${name} set item = concat('item ', id) where id in (${a}, ${b})`;
      return { name, key: shapes[shape], create, damage: damage(name, shape) };
    });
  const [a, b] = [rng.below(ids / 2), rng.between(ids / 2, ids - 1)];
  const pickIds = (): string => Array.from({ length: 12 }, () => rng.below(ids)).join();
  const anyShape = (): readonly Shape[] => [rng.pick(shapeNames)];
  const insert = (name: string, shape: Shape): string => insertRows(name, shape, `n in (${pickIds()})`, size);
  const remove = (name: string): string => `delete from ${name} where id in (${pickIds()})`;
  return [
    plan(
      'swapped',
      ['keyed', 'keyless'],
      (name) => `update ${name} set item = concat('item ', ${a + b} - id) where id in (${a}, ${b})`,
    ),
    plan(
      'two_more',
      ['keyless'],
      (name) => `insert into ${name} select * from ${name} where id = ${a} limit 2`,
    ),
    // This keeps the number of rows, the set of rows, and the XOR of their hashes.
    plan(
      'two_move',
      ['keyless'],
      (name) => `update ${name} set id = ${b}, item = 'item ${b}' ${pickCopies(dialect, name, a, 2)}`,
    ),
    plan('inserted', anyShape(), insert),
    plan('deleted', anyShape(), remove),
    plan('new_key', ['keyed'], (name) => `update ${name} set id = -1 where id = ${a}`),
    plan('key_case', ['composite'], (name) => `update ${name} set label = upper(label) where id = ${a}`),
    plan('all_rows', anyShape(), (name) => `update ${name} set item = 'changed'`),
    plan('emptied', anyShape(), (name) => `delete from ${name}`),
    plan('filled', anyShape(), insertRows, 'false'),
    plan(
      'mixed',
      shapeNames,
      (name, shape) =>
        `${insert(name, shape)}; ${remove(name)}; update ${name} set item = '' where id in (${pickIds()})`,
    ),
  ].flat();
}

function createTable(name: string, shape: Shape, columns: string): string {
  const texts = shape === 'composite' ? 'region varchar(9), label varchar(20), ' : '';
  const key = shape === 'keyless' ? '' : `, primary key (${shapes[shape].join()})`;
  return `create table ${name} (id integer, ${texts}${columns}${key})`;
}

function insertRows(name: string, shape: Shape, filter = 'true', firstId = 0): string {
  const id = `${firstId} + n % ${shape === 'keyless' ? ids : size}`;
  const values =
    shape === 'composite'
      ? `(id, region, label) select ${id}, concat('é,', n % 7), concat('it''s ', ${id})`
      : `(id) select ${id}`;
  return `insert into ${name} ${values} from numbers where ${filter}`;
}

function pickCopies(dialect: Dialect, name: string, id: number, copies: number): string {
  const where = `where id = ${id} limit ${copies}`;
  return dialect === 'mysql' ? where : `where ctid in (select ctid from ${name} ${where})`;
}

export const refillKeys = `delete from replab_kv;
  insert into replab_kv select concat('key', n), concat('value', n) from numbers`;

/** There is only one key table, so these come one after the other. */
export function planKeyDamages(dialect: Dialect, rng: Rng): readonly string[] {
  const key = dialect === 'mysql' ? '`key`' : 'key';
  const where = (): string => `where ${key} = 'key${rng.below(size)}'`;
  return [
    `update replab_kv set value = concat(value, ' ') ${where()}`,
    `update replab_kv set ${key} = concat(${key}, 'v'), value = substr(value, 2) ${where()}`,
    `update replab_kv set ${key} = upper(${key}) ${where()}; delete from replab_kv where value like '%77'`,
  ];
}
