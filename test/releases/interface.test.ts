import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, test } from 'vitest';
import { readLab } from '../../src/app/lab/parse/read-lab.ts';
import { root } from '../support/root.ts';
import { tempDir } from '../support/until.ts';
import { canRunProject, canUseTwoStores } from './installed.ts';
import { accepted } from './interface/accepted.ts';
import { collectAnswers, recordAnswers, type AnswersByTour } from './interface/answers.ts';
import { readCommands } from './interface/commands.ts';
import { findGone, findTypeChanges } from './interface/compare.ts';
import { readDeclaredJson } from './interface/declared.ts';
import { readKeptLabs } from './interface/labs.ts';
import { readLibraryTypes, writeUserConfig } from './interface/library.ts';
import {
  copyProject,
  knowsLine,
  listProjects,
  programLines,
  recordPrograms,
  runProgram,
} from './interface/programs.ts';
import { InterfaceRecord } from './interface/record.ts';
import { linksName } from './playground/links.ts';
import { listReleases, listVariants } from './releases.ts';
import { listAcceptedFiles } from './stored/accepted-results.ts';
import { optionsName } from './stored/options-file.ts';

const releases = listReleases();
const folderOf = (release: string): string => join(import.meta.dirname, release, 'interface');
const readRecord = (release: string, name: string): InterfaceRecord =>
  InterfaceRecord.parse(readFileSync(join(folderOf(release), `${name}.txt`), 'utf8'));

function findBreaks(name: string, today: InterfaceRecord, compare = findGone): string[] {
  const project = /^programs-(.+)/.exec(name)?.[1];
  return releases.flatMap((release) => {
    if (project && !listProjects(readRecord(release, 'commands')).includes(project)) return [];
    const record = readRecord(release, name);
    expect(record.sections.size).toBeGreaterThan(project ? 0 : 10);
    return compare(record, today)
      .map((difference) => `${release} ${name}: ${difference}`)
      .filter((line) => !accepted.some(({ difference }) => difference.test(line)));
  });
}

test('every released command, option, exit code and error code exists', async () => {
  expect(releases).toEqual(
    expect.arrayContaining(['f0f1354', '56eacdda', '8c23857c', 'f1502d59', '53dd1ea8', 'c626d1e7']),
  );
  expect(findBreaks('commands', await readCommands(root))).toEqual([]);
});

test.for(releases)('%s has the records and files of exactly the features that it had', (release) => {
  const commands = readRecord(release, 'commands');
  const expected = [
    ...listProjects(commands).map((project) => `interface/programs-${project}.txt`),
    ...listAcceptedFiles(commands),
    ...(knowsLine(commands, 'init') ? [optionsName] : []),
    ...(knowsLine(commands, 'playground') ? [linksName] : []),
  ];
  const found = globSync(['interface/programs-*', '*.yaml', linksName], {
    cwd: join(import.meta.dirname, release),
  });
  expect(found.toSorted()).toEqual(expected.toSorted());
});

test('the source declares every released field of results, errors and events', () => {
  expect(findBreaks('declared', readDeclaredJson(root))).toEqual([]);
});

test.for(releases)('the lab files of %s are valid', (release) => {
  const labs = readKeptLabs(folderOf(release));
  expect(labs.length).toBeGreaterThan(10);
  for (const [path, text] of labs) expect(() => readLab(basename(path, '.md'), path, text)).not.toThrow();
});

describe('the declarations of the library', () => {
  // The test of the package writes dist/types at the same time.
  const dir = tempDir();
  const entry = join(dir, 'types/app/library/index.d.ts');
  beforeAll(async () => {
    await execa(process.execPath, [join(root, '.config/declarations.ts'), join(dir, 'types')]);
  });

  test('have every released type', () => {
    const today = readLibraryTypes(entry);
    expect([...findBreaks('library', today), ...findBreaks('library', today, findTypeChanges)]).toEqual([]);
  });

  test('compile programs for each release and each mode', async () => {
    const config = writeUserConfig(
      dir,
      entry,
      globSync(join(import.meta.dirname, 'interface/fixtures/*.mts')),
    );
    const tsc = join(root, 'node_modules/typescript/bin/tsc');
    const { stdout, exitCode } = await execa(process.execPath, [tsc, '-p', config], { reject: false });
    expect({ stdout, exitCode }).toEqual({ stdout: '', exitCode: 0 });
  });
});

for (const project of Object.keys(programLines))
  test.runIf(await canRunProject(project))(
    `${project}: the programs of a released project get every released exit code, verdict and field`,
    // These drills are slow, and `declared.txt` has their fields too.
    { tags: ['upstream', 'drill-checks'].includes(project) ? ['full'] : [] },
    async () => {
      expect(findBreaks(`programs-${project}`, await recordPrograms(root, project, tempDir()))).toEqual([]);
    },
  );

test.runIf(await canUseTwoStores()).for(listVariants(optionsName))(
  'the replab.yaml from init of %s starts both stores and the server, loads the schema, and runs the tests',
  async ([, text]) => {
    const cwd = copyProject('init', tempDir());
    writeFileSync(join(cwd, optionsName), text);
    expect(await runProgram(root, cwd, 'run --nodes 1')).toMatchObject({
      exitCode: 0,
      printed: { commandExit: 0, second: { store: 'redis' } },
    });
  },
);

describe('on real clusters', () => {
  let answers: AnswersByTour;
  beforeAll(async () => {
    answers = await collectAnswers(root);
  });
  const answerTo = (line: string): unknown => answers['single-leader']!.find((one) => one.line === line);

  test('answers have every released exit code and field', () => {
    expect(findBreaks('answers', recordAnswers(answers))).toEqual([]);
  });

  const client = expect.stringMatching(/^alice\./) as string;
  const withItem = (fields: object): unknown => expect.arrayContaining([expect.objectContaining(fields)]);
  const withWrite = (seq: number): unknown => withItem({ client, seq, result: { kind: 'written' } });
  const discarded = { name: 'discarded', fields: expect.objectContaining({ client, seq: 2 }) as object };

  test.for<[string, object]>([
    ['put x 3 --at n2', { error: { facts: { leader: 'n1', writer: 'n1' } } }],
    ['token show alice', { document: { counts: { leaderReads: 1, followerReads: 2 } } }],
    ['log', { document: { items: withWrite(1) } }],
    ['n1 RL.LOG 0 100000', { reply: withWrite(1) }],
    ['log --discarded', { document: { items: withWrite(2) } }],
    ['n1 RL.DISCARDED', { reply: withWrite(2) }],
    ['events', { document: { items: withItem(discarded) } }],
    ['reset', { document: { leaders: [{ shard: 0, node: 'n1' }] } }],
  ])('`%s` has the right values under the names of the first release', ([line, values]) => {
    expect(answerTo(line)).toMatchObject(values);
  });

  test("both names of the leader's port and position have the same value", () => {
    const { reply } = answerTo('n1 RL.WHO') as { reply: { writerPort: number } };
    expect(answerTo('n2 RL.WHO')).toMatchObject({ reply: { leaderPort: reply.writerPort } });
    const { facts } = (answerTo('promote n2') as { error: { facts: { leaderPosition: string } } }).error;
    expect(facts).toMatchObject({ ahead: 'n1', aheadPosition: facts.leaderPosition });
  });

  test('the size of an entry counts its write once', () => {
    const { reply } = answerTo('n1 RL.LOG 0 100000') as { reply: Record<string, unknown>[] };
    const { at, chain, wall, writes, body } = reply.find(({ seq }) => seq === 1)!;
    const bytes = JSON.stringify({ at, chain, wall, writes, body }).length;
    expect(answerTo('log')).toMatchObject({ document: { items: withItem({ seq: 1, bytes }) } });
  });
});

test.for([
  ['a:number', 'a:number b:string', []],
  ['a:number b:string', 'a:number', ['it .b: gone']],
  ['a:array a[]:string', '*:string', ['it .a: gone']],
  ["a:'x'|'y'", "a:'x'", ["it .a: no longer 'y'"]],
  ['a:number', 'a:string', ['it .a: no longer number', 'it .a: can now be string']],
  ["a:'x'", 'a:string', ['it .a: can now be string']],
  ['f:function', 'f:function f(0):string', ['it .f(0): now required']],
  ['f(0):null|string', 'f(0):string', ['it .f(0): refuses null']],
] as const)('the comparison of `%s` with `%s` finds %j', ([before, after, found]) => {
  const [released, today] = [before, after].map((line) => InterfaceRecord.parse(`it\n  . ${line}`));
  expect([...findGone(released!, today!), ...findTypeChanges(released!, today!)]).toEqual(found);
});
