import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { Admission } from '../../.config/test/admission.ts';
import { chooseSuite } from '../../.config/test/choose-suite.ts';
import { countResults, summarize } from '../../.config/test/report.ts';
import type { FileResult } from '../../.config/test/reporter.ts';
import { findUnexcusedSkips, parseDeclared } from '../../.config/test/skips.ts';
import { listChangedFiles } from '../../.config/test/stress.ts';
import { root } from '../support/root.ts';
import { tempDir } from '../support/until.ts';

test('files start in their order, as long as their weights fit the cores', () => {
  const admission = new Admission(2);
  const started: string[] = [];
  const enter = (name: string, weight: number) => admission.enter(weight, () => started.push(name));
  const [a, b, c, withdrawn, alone] = [
    enter('a', 1),
    enter('b', 0.5),
    enter('c', 1),
    enter('withdrawn', 0.5),
    enter('alone', Infinity),
    enter('last', 0.5),
  ];
  expect(started.splice(0)).toEqual(['a', 'b']);
  withdrawn();
  b();
  expect(started.splice(0)).toEqual(['c']);
  a();
  a();
  expect(started).toEqual([]);
  c();
  expect(started.splice(0)).toEqual(['alone']);
  alone();
  expect(started).toEqual(['last']);
});

test('a real run admits by weight, survives a crash, and reports each failure and each skip with its cause', async () => {
  const dir = tempDir();
  const [report, log] = [join(dir, 'report.json'), join(dir, 'log')];
  const config = join(import.meta.dirname, 'fixtures/runner-config.ts');
  const { failed } = await execa('vitest', ['run', '--config', config], {
    cwd: root,
    env: { REPLAB_TEST_REPORT: report, LOG: log },
    preferLocal: true,
    reject: false,
  });
  expect(readFileSync(log, 'utf8')).toBe('begins\nends\n'.repeat(2));

  const files = JSON.parse(readFileSync(report, 'utf8')) as FileResult[];
  const outcome = countResults(files, { part: 'tests', isSelected: () => true, hasFailed: failed });
  expect(outcome.failures.map((failure) => failure.split('\n', 2))).toEqual([
    ['runner-fails.ts', 'Error: no server'],
    ['runner-fails.ts > adds', expect.stringContaining('expected 2 to be 3')],
  ]);
  const missing = [
    { name: 'oracle', advice: 'buy it' },
    { name: 'db2', advice: 'rent it' },
  ];
  expect(outcome.skips).toEqual([
    { title: 'runner-skips.ts > on oracle > reads', missing },
    { title: 'runner-skips.ts > on db2', missing },
  ]);
  const text = summarize([outcome], { leftOut: null, ms: 61_000 });
  expect(text).toMatch(/core-s .* runner-skips\.ts\n[^]*\n1 min 1 s\n1 passed, 2 failed, 2 skipped$/);
});

test.for([
  ['a test that never ended', 'pending', false, /did not end/],
  ['an error outside of the tests', 'passed', true, /outside of the tests/],
] as const)('%s fails the run', ([, state, hasFailed, failure]) => {
  const tests = [{ name: 'a', tags: [], state, errors: [] }];
  const files = [{ file: 'a.test.ts', ms: 1, errors: [], missing: [], tests }];
  expect(countResults(files, { part: 'tests', isSelected: () => true, hasFailed }).failures).toEqual([
    expect.stringMatching(failure),
  ]);
});

describe('a skip', () => {
  const drivers = 'test/e2e/engines/mysql-clients/drivers.test.ts > drivers on mysql';
  test.for([
    ['fails if a download has failed', 'a', 'mysql', '', /\n {2}mysql \(get it\)\n[^]*MISSING=mysql$/],
    ['passes if the user has named the program', 'a', 'mysql', 'couchdb, mysql', null],
    ['fails if the user has named another', 'a', 'mysql', 'couchdb', /MISSING=couchdb,mysql$/],
    [
      'fails if the user has named one of three',
      'a',
      'mysql redis etcd',
      'mysql',
      /MISSING=mysql,redis,etcd$/,
    ],
    ['fails without a cause, whatever the user has named', 'a', '', 'mysql', /without a cause/],
    ['passes if the list expects it', `${drivers} > go-sql-driver > b`, 'go-sql-driver', '', null],
    ['fails beside one that the list expects', `${drivers} > b`, 'go-sql-driver', '', /without a cause/],
    ['needs no word on what the list expects', `${drivers} > b`, 'go-sql-driver mysql', 'mysql', null],
  ] as const)('%s', ([, title, missed, declared, failure]) => {
    const missing = parseDeclared(missed).map((name) => ({ name, advice: 'get it' }));
    expect(findUnexcusedSkips([{ title, missing }], parseDeclared(declared))).toEqual(
      failure === null ? [] : [expect.stringMatching(failure)],
    );
  });

  test('is allowed only in `npm test` alone', () => {
    const lines = ['quick', 'quick --fail-on-skips', 'rest', 'full', 'area redis'];
    expect(lines.filter((line) => !chooseSuite(line.split(' ')).failsOnSkips)).toEqual(['quick']);
  });
});

describe('the stress run', () => {
  test('takes what differs from a revision, committed or not, but nothing deleted', () => {
    const dir = tempDir();
    const git = (...args: string[]) =>
      execFileSync(
        'git',
        ['-c', 'user.name=a', '-c', 'user.email=a@b', '-c', 'commit.gpgsign=false', ...args],
        {
          cwd: dir,
          stdio: 'ignore',
        },
      );
    const write = (text: string, ...names: string[]) => {
      for (const name of names) writeFileSync(join(dir, name), text);
    };
    git('init');
    write('old', 'same', 'committed', 'edited', 'deleted');
    git('add', '.');
    git('commit', '-m', 'first');
    write('new', 'committed');
    git('commit', '-am', 'second');
    mkdirSync(join(dir, 'a b'));
    write('new', 'edited', 'a b/ü');
    rmSync(join(dir, 'deleted'));
    expect(listChangedFiles(dir, 'HEAD~')).toEqual(['committed', 'edited', 'a b/ü']);
  });

  test('repeats files under overload, but not those that measure latencies', () => {
    const files = ['test/e2e/url.test.ts', 'test/e2e/own-labs/latency.test.ts'];
    const { parts } = chooseSuite(['stress', '--times', '2', ...files.map((file) => join(root, file))]);
    const round = [
      [[files[0]], true],
      [[files[1]], undefined],
    ];
    expect(parts.map((part) => [part.files, part.isOverloaded])).toEqual([...round, ...round]);
  });

  test('finds the tests of a lab by its whole name', () => {
    const { files, names } = chooseSuite(['stress', join(root, 'labs/failover.md')]).parts[0]!;
    expect(files, 'Name the test file that runs labs/failover.md here').toContain(
      'test/e2e/own-labs/single-leader.test.ts',
    );
    const titles = ['failover > holds', 'on redis > failover', 'failover-timeout > holds'];
    expect(titles.filter((title) => names!.test(title))).toEqual(titles.slice(0, 2));
  });

  test.for([
    ['labs/failover.md', []],
    ['test/e2e/url.test.ts', ['No test has run in round 1.']],
  ] as const)('of %s, a part without a test gives the failures %j', ([file, expected]) => {
    const part = chooseSuite(['stress', '--times', '1', join(root, file)]).parts.at(-1)!;
    expect(countResults([], { ...part, isSelected: () => true, hasFailed: false }).failures).toEqual(
      expected,
    );
  });

  test.for([
    ['--times 0', '--times needs a count'],
    ['package.json', 'is no test file and no lab'],
    ['--since no-such-revision', 'no-such-revision'],
  ] as const)('refuses %s', ([args, message]) => {
    expect(() => chooseSuite(['stress', ...args.split(' ')])).toThrow(message);
  });
});
