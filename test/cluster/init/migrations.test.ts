import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { listInitFiles } from '../../../src/cluster/init/init-folder.ts';
import { readDump, type ReadDump } from '../../engines/read-dump.ts';
import { tempDir } from '../../support/until.ts';

type Files = readonly (string | readonly [string, string])[];

/** `order` has a space between the files of one connection, and a bar between connections. */
function list(files: Files, inner = '') {
  const root = tempDir();
  for (const [name, text] of files.map((file) => (typeof file === 'string' ? [file, ''] : file))) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  const path = join(root, inner);
  const { sessions, report, layout, messages } = listInitFiles(path, { paths: [path], sql: {} });
  const order = sessions.map((one) => one.map(({ name }) => name).join(' ')).join('|');
  return {
    order: order.replaceAll(`${root}/`, ''),
    said: messages.map(({ level, text }) => `${level}: ${text}`).join('\n'),
    root,
    files: sessions.flat(),
    report,
    layout,
  };
}

const goose = '-- +goose Up\n';
const dbmate = '-- migrate:up\n';
const journal = (...tags: string[]) =>
  ['meta/_journal.json', JSON.stringify({ entries: tags.map((tag) => ({ tag })) })] as const;

test.for<readonly [string, Files, string]>([
  [
    'Prisma',
    ['2_b/migration.sql', '2_b/down.sql', '10_a/migration.sql', 'migration_lock.toml', 'seed.sql'],
    '10_a/migration.sql 2_b/migration.sql',
  ],
  [
    'Drizzle',
    [journal('0001_b', '0000_a'), '0000_a.sql', '0001_b.sql', '0002_c.sql'],
    '0001_b.sql 0000_a.sql',
  ],
  ['Drizzle', ['1_a/migration.sql', '1_a/snapshot.json'], '1_a/migration.sql'],
  [
    'Flyway',
    [
      'R__b_a.sql',
      'R__bA.sql',
      'U2__b.sql',
      'V10__c.sql',
      'V2__b.sql',
      'old/V1.10__a.sql',
      'V1_9__a.sql',
      'v3__x.sql',
    ],
    'V1_9__a.sql old/V1.10__a.sql V2__b.sql V10__c.sql R__b_a.sql R__bA.sql',
  ],
  [
    'Flyway',
    [
      'B2__a.sql',
      'B3__b.sql',
      'V3.0__c.sql',
      'V3.1__d.sql',
      'afterMigrate.sql',
      'beforeEachMigrate.sql',
      'afterClean.sql',
    ],
    'beforeEachMigrate.sql B3__b.sql beforeEachMigrate.sql V3.1__d.sql afterMigrate.sql',
  ],
  [
    'golang-migrate or sqlx',
    ['10_b.up.sql', '10_b.down.sql', '2_a.up.sql', 'seed.sql'],
    '2_a.up.sql 10_b.up.sql',
  ],
  ['sqlx', ['2_b.up.sql', '2_b.down.sql', '1_a.sql'], '1_a.sql 2_b.up.sql'],
  ['sqlx', ['10_b.sql', '02_a.sql', 'README.md'], '02_a.sql|10_b.sql'],
  [
    'goose',
    [['10_b.sql', goose], ['2_a.sql', goose], 'embed.go', '2_a_test.go', 'seed.sql'],
    '2_a.sql 10_b.sql',
  ],
  ['dbmate', [['10_b.sql', dbmate], ['2_a.sql', dbmate], 'schema.sql'], '10_b.sql 2_a.sql'],
  [
    'Diesel',
    ['2024-02-01-1_b/up.sql', '2024-02-01-1_b/down.sql', '202401011_a/up.sql'],
    '202401011_a/up.sql 2024-02-01-1_b/up.sql',
  ],
])('a folder of %s loads in its order, and each other file is named', ([tool, files, order]) => {
  const listed = list(files);
  expect(listed.order).toBe(order);
  expect(listed.said).toMatch(new RegExp(`the layout of ${tool},.* does not fill the table .*--setup`));
  const names = files.map((file) => (typeof file === 'string' ? file : file[0]));
  for (const name of names) expect(listed.said.includes(name)).toBe(!order.split(/[ |]/).includes(name));
});

test.for<readonly [Files, string]>([
  [['2_b.sql', '10_a.sql'], '10_a.sql|2_b.sql'],
  [['2_b.sql', '10_a.sql', 'seed.sql'], '10_a.sql|2_b.sql|seed.sql'],
  [['1_a.up.sql', '1_b.sql', 'seed.sql'], '1_a.up.sql|1_b.sql|seed.sql'],
  [['2_b.sql', '10_a.sql.gz'], '10_a.sql.gz|2_b.sql'],
])('another folder loads in the order of its names: %j', ([files, order]) => {
  expect(list(files)).toMatchObject({ order, said: expect.not.stringContaining('the layout of') });
});

test.for<readonly [string, Files]>([
  ['migrations', []],
  ['migrations/postgres', []],
  ['db', [['Cargo.toml', '[dependencies]\nsqlx = "0.8"']]],
])('with a sign of sqlx, the numbers overrule the names: %s', ([folder, more]) => {
  const { report, layout } = list([`${folder}/10_b.sql`, `${folder}/2_a.sql`, ...more], folder);
  expect(report).toMatchObject({ tool: 'sqlx', applied: ['2_a.sql', '10_b.sql'] });
  expect(layout!.mayGoByName).toBe(more.length === 0);
});

test('a migration of sqlx runs whatever its name', () => {
  const { report } = list(['db/1_cool_down.sql', ['Cargo.toml', '[dependencies]\nsqlx = "0.8"']], 'db');
  expect(report).toMatchObject({ applied: ['1_cool_down.sql'] });
});

test.for<readonly [Files, string]>([
  [['V1__a.sql', ['V1__a.sql.conf', 'shouldExecute=${env}==test']], 'V1__a.sql.conf has a condition'],
  [['mysql/V1__a.sql', 'postgres/V1.0__a.sql'], 'V1.0__a.sql have the same version'],
  [['1_a.up.sql', '1_a.down.sql', '01_b.up.sql'], '1_a.up.sql have the same version'],
  [['1_a.up.json'], '1_a.up.json, so --init would load a part'],
  [[['1_a.sql', goose], '2_b.go'], '2_b.go, so --init would load a part'],
  [['V1__a.sql', 'V2__B.java'], 'run Flyway itself with --setup'],
  [['V1__a.sql', 'afterEachMigrateStatement.sql'], 'Statement.sql, so --init would load a part'],
  [['1_a.sql', '2_b.js'], '2_b.js, so it would load only a part'],
  [['a.sql', 'b.sh'], 'run the rest with --setup'],
  [['a.sql', 'seeds/b.sql'], 'seeds, so it would load only a part'],
  [['a.sql', 'seed.py'], 'run the rest with --setup'],
  [['01.sql', '02.psql'], 'let its name end in .sql'],
  [['a.sql', 'b.sql.zst'], 'b.sql.zst, so it would load only a part'],
  [['schema.sql', '2020_old/up.sql'], '2020_old, so it would load only a part'],
  [['schema.sql', 'migration/V1__a.sql'], 'Give that subfolder an --init of its own'],
  [['1_a.down.sql'], 'but no up migration'],
  [['1_a/migration.sql', '2_b/migration.ts'], '2_b has no migration.sql, but only migration.ts'],
  [[journal('0000_a')], 'lists 0000_a.sql, which does not exist'],
  [[['meta/_journal.json', '{']], '_journal.json is no JSON'],
  [['001.do.sql', '001.undo.sql'], '001.undo.sql looks like a down migration'],
  [['schema.sql', 'rollback.SQL'], 'rollback.SQL looks like a down migration'],
  [['01_schema.sql', '99_rollback.sql'], '99_rollback.sql looks like a down migration'],
  [['schema.sql', 'U1__a.sql'], 'U1__a.sql looks like a down migration'],
  [['schema.prisma', 'migrations/1_a/migration.sql'], 'migrations has some'],
])('what replab cannot honour is refused by name: %j', ([files, refusal]) => {
  expect(() => list(files)).toThrow(refusal);
});

test('a migration of Flyway in the source code of the project is refused too', () => {
  const project = ['src/main/resources/db/V1__a.sql', 'src/main/java/db/V2__B.java'];
  expect(() => list(project, 'src/main/resources/db')).toThrow(
    /Only Flyway can run \S+\/src\/main\/java\/db\/V2__B\.java/,
  );
});

test('a subfolder of down migrations is skipped, and nobody is told to load it', () => {
  const { said } = list(['schema.sql', 'down/schema.sql']);
  expect(said).toContain('skips');
  expect(said).not.toContain('To load it too');
});

test.for([
  [['more'], null],
  [['more/b.sql', 'more/deep'], null],
  [['more/b.sql', 'more/deep/c.sql'], null],
  [['more/b.sql'], 'more/deep/c.sql'],
  [['more/deep'], 'more/b.sql'],
] as const)('with an --init for %j too, a folder lacks %s', ([given, lacked]) => {
  const files = ['a.sql', 'more/b.sql', 'more/deep/c.sql', 'more/deep/1_c.down.sql', 'more/old/d.sql'];
  const { root } = list(
    files.map((file) => `db/${file}`),
    'db/more/old',
  );
  const paths = ['', ...given].map((path) => `${root}/db/${path}`);
  const load = () => listInitFiles(paths[0]!, { paths, sql: {} });
  if (lacked === null) expect(load().messages).toEqual([]);
  else expect(load).toThrow(`Nothing loads ${root}/db/${lacked}`);
});

test('plain scripts whose numbers suggest another order get a warning', () => {
  expect(list(['2_a.sql', '10_b.sql', 'seed.sql']).said).toMatch(/^warning: .*10_b\.sql before 2_a\.sql/);
});

test('a long list of down parts is counted, and the report has each name', () => {
  const downs = Array.from({ length: 9 }, (_, i) => `${i}_a.down.sql`);
  const { said, report } = list(['1_a.up.sql', ...downs, 'README.md']);
  expect(said).toContain('leaves out README.md and 9 files such as 0_a.down.sql');
  expect(report).toMatchObject({ applied: ['1_a.up.sql'], leftOut: [...downs, 'README.md'] });
});

test('a line of megabytes stays whole', async () => {
  const long = `select '${'x'.repeat(5e6)}'`;
  const { texts } = (await readDump('postgres', `${dbmate}${long};\n-- migrate:down\n${long}`)) as ReadDump;
  expect(texts.map((text) => text === long)).toEqual([true]);
});

test('the settings beside a migration count', () => {
  const settings = 'executeInTransaction=false\r\nplaceholderReplacement = false\r\n';
  expect(list(['V1__a.sql', 'V2__b.sql', ['V2__b.sql.conf', settings]]).files).toMatchObject([
    { asTransaction: true, hasPlaceholders: true },
    { asTransaction: false, hasPlaceholders: false },
  ]);
  expect(
    list(['1_a/up.sql', '2_b/up.sql', ['2_b/metadata.toml', 'run_in_transaction = false']]).files,
  ).toMatchObject([{ asTransaction: true }, { asTransaction: false }]);
});

test.for([
  [
    "-- note\r\n-- +goose Up\r\n-- +goose StatementBegin\r\na\r\n-- +goose StatementEnd\r\nb;\r\n-- +goose Down\r\nit's",
    {},
  ],
  ['-- migrate:up\na\n-- migrate:down\n\\! x\n-- migrate:up transaction:false\nb\n-- migrate:down\ny', {}],
  [`${goose}a;\n  -- +goose Down\nx;\n\uFEFF${goose}b`, {}],
  ['-- migrate:down is not offered\na; b', {}],
  [`${dbmate}a; b;\n-- migrate:down -- undo it\nx;`, {}],
  ['-- +migrate Up\na; b;\n-- +migrate Down\nx;', {}],
  ['a--> statement-breakpoint\nb', { hasBreakpoints: true }],
] as const)('only the up parts of a file run: %j', async ([text, rules]) => {
  const texts = ['a', 'b'];
  for (const engine of ['replab', 'postgres', 'mariadb'])
    expect(await readDump(engine, text, rules)).toMatchObject({ texts, fileWarnings: [] });
});

test.for([
  ["a;\nb '${user}';", { hasPlaceholders: true }, '2: Flyway would replace the placeholder ${user}'],
  [`${goose}-- +goose ENVSUB ON\nb '$HOME';`, {}, '3: goose would replace the placeholder $HOME'],
] as const)('a placeholder is refused: %j', async ([text, rules, refusal]) => {
  expect(await readDump('postgres', text, rules)).toContain(refusal);
});

test('a file without the up mark of its tool loads with a warning', async () => {
  expect(await readDump('postgres', 'a;\n-- +goose Down\nb;', { markedBy: 'goose' })).toMatchObject({
    texts: ['a'],
    fileWarnings: [expect.stringContaining('lacks the line `-- +goose Up`')],
  });
});

test('a refusal names the line of a migration', async () => {
  expect(await readDump('postgres', `${dbmate}a;\n-- migrate:down\nb;\n${dbmate}\\! id`)).toContain(
    '6: \\! is a command',
  );
});

test.for<readonly [Files, string, RegExp]>([
  [['a.SQL', 'b.sql.GZ', 'c.txt'], 'a.SQL|b.sql.GZ', /c\.txt, which is not a \.sql/],
  [['1_a.sql', '2_b.SQL'], '1_a.sql|2_b.SQL', /applies 2 files/],
  [
    ['V10__b.SQL', 'V2__a.Sql.GZ', 'afterMigrate.SQL'],
    'V2__a.Sql.GZ V10__b.SQL afterMigrate.SQL',
    /applies 3 files/,
  ],
  [['1_a.UP.SQL', '1_a.DOWN.SQL'], '1_a.UP.SQL', /leaves out 1_a\.DOWN/],
  [['1_a.up.SQL', '2_b.UP.SQL'], '1_a.up.SQL', /2_b\.UP\.SQL, .* lower-case/],
  [
    [
      ['1_a.sql', goose],
      ['2_b.SQL', goose],
    ],
    '1_a.sql',
    /2_b\.SQL, .* lower-case/,
  ],
  [
    [['1_a.sql', goose], '1_a_test.go', 'migrate.sh'],
    '1_a.sql',
    /migrate\.sh, which is not a goose migration/,
  ],
  [
    ['V1__a.sql', 'afterHours.sql'],
    'V1__a.sql',
    /warning: .*afterHours\.sql, which is not a Flyway migration/,
  ],
  [
    ['V1__a.sql', 'V2__b.sql', ['V2__b.sql.conf', 'shouldExecute=false']],
    'V1__a.sql',
    /leaves out V2__b\.sql/,
  ],
])('the tool decides which names count: %j', ([files, order, said]) => {
  expect(list(files)).toMatchObject({ order, said: expect.stringMatching(said) });
});

test("Flyway's callbacks run in its order", () => {
  const inner =
    'beforeMigrate.sql V1__a.sql afterVersioned.sql beforeRepeatables.sql R__a.sql afterMigrateApplied.sql afterMigrate.sql';
  const all = `afterConnect.sql beforeValidate.sql afterValidate.sql createSchema.sql beforeCreateSchema.sql ${inner} afterMigrateOperationFinish.sql`;
  expect(list(all.split(' ')).order).toBe(all);
});

test("a numbered file beside Flyway's comes first in the advice", () => {
  const files = ['db/02_base.sql', 'db/V1__a.sql'];
  expect(list(files, 'db').said).toMatch(/`--init \S+02_base\.sql --init \S+db`/);
});

test('the warning for a skipped file has all paths, and ends when the user follows it', () => {
  const { root } = list(['db/V1__a.sql', 'db/my seed.sql']);
  const [db, seed, last] = [`${root}/db`, `${root}/db/my seed.sql`, `${root}/z.sql`];
  symlinkSync('.', join(db, 'loop'));
  const say = (paths: string[], pathsGivenIn?: string) =>
    listInitFiles(db, { paths, pathsGivenIn, sql: {} })
      .messages.map(({ text }) => text)
      .join('\n');
  expect(say([db, last])).toContain(`\`--init ${db} --init '${seed}' --init ${last}\``);
  expect(say([db], `${root}/replab.yaml`)).toContain('`init: ["db", "db/my seed.sql"]`');
  expect(say([db, seed])).not.toContain('warning');
});

test('the down part of another tool runs with a warning, and a mark in the data stays data', async () => {
  expect(await readDump('postgres', '-- Up Migration\na;\n-- Down Migration\nb;')).toMatchObject({
    fileWarnings: [expect.stringContaining('line 3: `-- Down Migration` may begin the down part')],
  });
  for (const line of [
    '-- Down',
    '-- Down migration: drop it',
    '# --- !Downs',
    '-- //@UNDO',
    '/* == migration: down == */',
    '-- @down\r',
  ])
    expect(await readDump('mariadb', `-- Rollback: below\na;\n${line}\nb;`)).toMatchObject({
      fileWarnings: { length: 1 },
    });
  for (const line of ['-- scale down', '--rollback drop table a;', '-- downloads'])
    expect(await readDump('mariadb', `a;\n${line}\nb;`)).toMatchObject({ fileWarnings: [] });
  expect(await readDump('postgres', `${goose}a;\n-- migrate:down\nb;`)).toMatchObject({
    texts: ['a', 'b'],
    fileWarnings: { length: 1 },
  });
  expect(await readDump('mariadb', `/*\n${dbmate}-- migrate:down\n*/ a`)).toMatchObject({ texts: ['a'] });
  const insert = `insert into files values ('\n${dbmate}a\n-- migrate:down\nb')`;
  expect(await readDump('postgres', insert)).toMatchObject({ texts: [insert], fileWarnings: [] });
});
