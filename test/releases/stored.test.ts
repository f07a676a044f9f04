import { hash } from 'node:crypto';
import { globSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { describe, expect, test } from 'vitest';
import packageJson from '../../package.json' with { type: 'json' };
import { savePass } from '../../src/app/labs/challenges/passes.ts';
import { takeDownCluster } from '../../src/cluster/state/take-down.ts';
import { shell, type Shell } from '../e2e/replab.ts';
import { installed } from '../support/installed.ts';
import { longLimitMs } from '../support/limits.ts';
import { root } from '../support/root.ts';
import { tempDir, until } from '../support/until.ts';
import { canOpenDataOf, canUseTwoStores } from './installed.ts';
import { copyProject, runProgram } from './interface/programs.ts';
import { listVariants } from './releases.ts';
import { acceptedName, twoStoresName } from './stored/accepted-results.ts';
import { answersName, documentsOf, readAnswers, withTodaysNames, wordsOf } from './stored/answers.ts';
import { findServer, placeholderDir, unpack } from './stored/archive.ts';
import { optionsName } from './stored/options-file.ts';

const folderOf = (release: string) => join(import.meta.dirname, release);
const releases = globSync(`*/${answersName}`, { cwd: import.meta.dirname }).map(dirname);

async function open(release: string, recipe = 'keys') {
  const dir = await unpack(folderOf(release), recipe, tempDir());
  return { dir, cluster: join(dir, 'replab', recipe), own: shell(dir) };
}

async function expectWhole({ own, dir }: { own: Shell; dir: string }, release: string, recipe = 'keys') {
  for (const answer of readAnswers(folderOf(release))[recipe]!) {
    const { line } = answer;
    const output = await own.ok(...wordsOf(`${line} --json`, recipe, dir));
    expect({ line, documents: documentsOf(output) }).toMatchObject(withTodaysNames(answer));
  }
}

test.for([
  [answersName, ['f0f1354', '56eacdda', '8c23857c', 'f1502d59', '53dd1ea8', 'c626d1e7', '73d7577c']],
  [acceptedName, ['f1502d59', '53dd1ea8', 'c626d1e7', '73d7577c']],
  [twoStoresName, ['53dd1ea8', 'c626d1e7', '73d7577c']],
  [optionsName, ['53dd1ea8', 'c626d1e7', '73d7577c']],
] as const)('each release that could write %s has one', ([name, writers]) => {
  expect(globSync(`*/${name}`, { cwd: import.meta.dirname }).map(dirname)).toEqual(
    expect.arrayContaining([...writers]),
  );
});

describe.for(releases)('the data of %s give the answers that this release gave', (release) => {
  test.for(Object.keys(readAnswers(folderOf(release))))('%s', async (recipe, { skip }) => {
    const server = findServer(folderOf(release), recipe);
    skip(server !== undefined && !(await canOpenDataOf(server)), `needs ${server}`);
    const data = await open(release, recipe);
    if (recipe === 'leaderless') prolongHints(data.cluster);
    if (recipe === 'own-node') relocateProgram(data);
    await expectWhole(data, release, recipe);
  });
});

test('kept data without a hash refuse a file of --init that was modified after their creation', async () => {
  const { own, dir } = await open('73d7577c', 'baseline');
  writeFileSync(join(dir, 'schema.sql'), 'create table other (id integer primary key);');
  expect(await own.say(['up', '-c', 'baseline', '--file', join(dir, 'replab.yaml')])).toMatchObject({
    exit: 8,
    stderr: expect.stringContaining('replab down -c baseline'),
  });
});

test.for(releases.filter((release) => 'challenges' in readAnswers(folderOf(release))))(
  'a challenge that was passed with %s keeps its program, seed and time after a new pass',
  async (release) => {
    const { own, dir } = await open(release, 'challenges');
    const file = join(dir, 'replab/.challenges/progress.json');
    const stored = JSON.parse(readFileSync(file, 'utf8')) as { 'one-node': object };
    const added = { program: './node', seed: 1, at: new Date().toISOString() };
    expect(savePass(join(dir, 'replab'), 'followers', added)).toBeNull();
    const { challenges } = await own.json<{ challenges: { passed: unknown }[] }>('challenge');
    expect(challenges.filter(({ passed }) => passed !== null)).toMatchObject([
      { name: 'one-node', passed: stored['one-node'] },
      { name: 'followers', passed: added },
    ]);
  },
);

test.runIf(await canUseTwoStores()).for(listVariants(optionsName))(
  'the replab.yaml from init of %s starts both stores and the server, loads the schema, and runs the tests',
  async ([, text]) => {
    const cwd = copyProject('init', tempDir());
    writeFileSync(join(cwd, optionsName), text);
    // The `init` of 0.6.0 writes `test` as a comment, because it cannot tell what the script runs.
    const command = /^test:/m.test(text) ? '' : ' -- sh check.sh';
    expect(await runProgram(root, cwd, `run --nodes 1${command}`)).toMatchObject({
      exitCode: 0,
      printed: { commandExit: 0, second: { store: 'redis' } },
    });
  },
);

describe('a migration', () => {
  const rounds = Number(process.env['REPLAB_MIGRATION_KILLS'] ?? 1);
  const hasPrlimit = installed(['prlimit'], 'apt install util-linux');

  test.runIf(hasPrlimit).for(Array.from({ length: rounds }, (_, round) => round))(
    'loses nothing by writes that fail, and then by SIGKILL (round %i)',
    async (round) => {
      const data = await open('f0f1354');
      const { own, cluster } = data;
      const full = await own.run(['up', '-c', 'keys'], { under: ['prlimit', '--fsize=4000'] });
      expect(full.stderr).toContain('Free some space');
      const failed = await own.run(['up', '-c', 'keys'], { under: ['prlimit', '--fsize=40000'] });
      expect(failed).toMatchObject({
        exit: 8,
        stderr: expect.stringContaining('data-1.db cannot be written'),
      });

      const files = globSync(join(cluster, 'nodes/*/disk-*/data*.db')).toSorted();
      const file = files[(round + 2) % files.length]!;
      const { mtimeMs } = statSync(file);
      const { child, ended } = own.start(['up', '-c', 'keys']);
      const children = `/proc/${child.pid}/task/${child.pid}/children`;
      const supervisor = await until('the supervisor', () => Number(readFileSync(children, 'utf8')));
      // Each round hits the files after this one at another moment. `until` is too coarse for that.
      spinUntil(() => statSync(file).mtimeMs !== mtimeMs, longLimitMs);
      spinUntil(() => false, round / 5);
      process.kill(supervisor, 'SIGKILL');
      await ended;
      await expectWhole(data, 'f0f1354');
    },
  );

  test('ends with down, which keeps the data', async () => {
    const { own, cluster } = await open('f0f1354');
    // This lock holds the migration at its second file.
    using sql = new DatabaseSync(join(cluster, 'nodes/n1/disk-1/data.db'));
    sql.exec('begin immediate');
    const { ended } = own.start(['up', '-c', 'keys']);
    await until('the start', () =>
      readFileSync(join(cluster, 'cluster.json'), 'utf8').includes('"starting"'),
    );
    // The call signals the supervisor before it returns.
    const down = takeDownCluster(dirname(cluster), 'keys', { keep: true });
    sql.exec('rollback');
    expect(await down).toMatchObject({ was: 'kept', ended: 1 });
    expect(await ended).toMatchObject({ exit: 8, stderr: expect.stringContaining('is going down') });
    expect(await own.json('ls')).toMatchObject({ clusters: [{ state: 'kept' }] });
  });

  test('leaves out a damaged saved disk; old tokens count until the first reset', async () => {
    const { own, cluster, dir } = await open('f0f1354');
    change(join(cluster, 'nodes/n3/saved/Before/node.db'), 'drop table promise');
    expect(await own.ok('up', '-c', 'keys')).toContain('has migrated');
    const { exit, stderr } = await own.say(['disk', 'n3', 'restore', 'Before']);
    expect([exit, stderr]).toEqual([8, expect.stringContaining('node.db is damaged')]);
    expect(await own.ok('load', 'stop', 'l1')).toContain('20 ok');

    await own.ok('get', 'a', '--token', join(dir, 'alice.token'));
    const history = readFileSync(join(cluster, 'history/manual.ndjson'), 'utf8');
    const times = history.match(/(?<="time":)\d+/g)!.map(Number);
    expect(times).toEqual(times.toSorted((a, b) => a - b));
    const newer = '{"schema":"replab.session/2"}';
    writeFileSync(join(cluster, 'sessions/bob.json'), newer);
    expect((await own.say(['get', 'a', '--as', 'bob'])).stderr).toContain('newer replab');
    expect((await own.say(['get', 'a', '--token', '{"schema":"replab.token/2"}'])).stderr).toContain(
      'newer replab',
    );
    expect(readFileSync(join(cluster, 'sessions/bob.json'), 'utf8')).toBe(newer);

    await own.ok('reset');
    expect((await own.say(['token', 'import', 'bob', join(dir, 'alice.token')])).stderr).toContain(
      'earlier data',
    );
  });
});

test('kept data take another time limit of SQL, and a copy can be removed while they run', async () => {
  const [original, copy] = [await open('56eacdda', 'wal'), await open('56eacdda', 'wal')];
  await original.own.ok('up', '-c', 'wal', '--sql-time-limit', '200ms');
  await copy.own.ok('down', '-c', 'wal');
  expect(await original.own.json('diff')).toMatchObject({ state: 'equal' });
  const runaway = await original.own.say(['sql', `select count(*) from t${', t'.repeat(50)}`]);
  expect(runaway.stderr).toContain('The limit is 200ms.');
  expect((await original.own.say(['set', 'sql-time-limit=1m'])).stderr).toContain('down --keep');
});

test.for<[string, (cluster: string) => void]>([
  [
    'the last saved disk',
    (dir) => change(join(dir, 'nodes/n3/saved/Before/node.db'), 'pragma user_version = 999'),
  ],
  ['the observer', (dir) => writeFileSync(join(dir, 'observed.json'), '{"schema":"replab.observed/2"}')],
  [
    'the events',
    (dir) => {
      const record = JSON.parse(readFileSync(join(dir, 'cluster.json'), 'utf8')) as object;
      writeFileSync(join(dir, 'cluster.json'), JSON.stringify({ ...record, formats: ['replab.events/2'] }));
    },
  ],
])('a newer format of %s: up refuses, and changes no file', async ([, makeNewer]) => {
  const { own, cluster } = await open('f0f1354');
  const record = readFileSync(join(cluster, 'cluster.json'));
  makeNewer(cluster);
  const before = contentsOf(cluster);
  const { exit, stderr } = await own.say(['up', '-c', 'keys']);
  const after = contentsOf(cluster);
  // The shell could not remove a newer cluster.
  writeFileSync(join(cluster, 'cluster.json'), record);
  expect(exit).toBe(8);
  expect(stderr).toContain('written by a newer replab');
  expect(stderr).toContain(`This is replab ${packageJson.version}`);
  expect(after).toEqual(before);
});

/** Hints age in the archive too. `up --hint-ttl` applies after the start, when a node may have dropped them. */
function prolongHints(cluster: string) {
  const file = join(cluster, 'cluster.json');
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll(/(?<="hint-ttl": ")[^"]+/g, '876000h'));
}

/** A cluster stores the folder of its program. `up --program` would set it too, but replace the stored command. */
function relocateProgram({ cluster, dir }: { cluster: string; dir: string }) {
  const file = join(cluster, 'cluster.json');
  writeFileSync(
    file,
    readFileSync(file, 'utf8').replace(`"${placeholderDir}/own-node"`, () => JSON.stringify(dir)),
  );
}

function spinUntil(condition: () => boolean, mostMs: number) {
  const end = performance.now() + mostMs;
  while (!condition() && performance.now() < end);
}

function change(file: string, statement: string) {
  const sql = new DatabaseSync(file);
  sql.exec(statement);
  sql.close();
}

function contentsOf(dir: string) {
  const files = globSync(join(dir, '**')).filter((file) => statSync(file).isFile());
  return Object.fromEntries(files.map((file) => [file, hash('sha1', readFileSync(file))]));
}
