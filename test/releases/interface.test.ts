/** Today's build has each name of the newest release, or `interface/accepted.ts` says why not. */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, test } from 'vitest';
import { readLab } from '../../src/app/labs/parse/read-lab.ts';
import { root } from '../support/root.ts';
import { tempDir } from '../support/until.ts';
import { canRunProject } from './installed.ts';
import { accepted } from './interface/accepted.ts';
import { collectAnswers, recordAnswers } from './interface/answers.ts';
import { readCommands } from './interface/commands.ts';
import { findGone, findTypeChanges } from './interface/compare.ts';
import { readDeclaredJson } from './interface/declared.ts';
import { readKeptLabs } from './interface/labs.ts';
import { readLibraryTypes, writeUserConfig } from './interface/library.ts';
import { recordPrograms } from './interface/programs.ts';
import { InterfaceRecord } from './interface/record.ts';
import { findInterfaceFolder, listReleases } from './releases.ts';

const folders = listReleases().map(findInterfaceFolder).filter(existsSync);
const folder = folders[0]!;
const projects = globSync('programs-*.txt', { cwd: folder }).map((file) => /-(.+)\.txt/.exec(file)![1]!);

function findBreaks(name: string, today: InterfaceRecord, compare = findGone): string[] {
  const record = InterfaceRecord.parse(readFileSync(join(folder, `${name}.txt`), 'utf8'));
  expect(record.sections.size).toBeGreaterThan(name.startsWith('programs-') ? 0 : 10);
  return compare(record, today)
    .map((difference) => `${name}: ${difference}`)
    .filter((line) => !accepted.some(({ difference }) => difference.test(line)));
}

test('exactly one release has the record of its interface', () => {
  expect(folders).toHaveLength(1);
  expect(projects).toContain('postgres');
});

test('every released command, option, exit code and error code exists', async () => {
  expect(findBreaks('commands', await readCommands(root))).toEqual([]);
});

test('the source declares every released field of results, errors and events', () => {
  expect(findBreaks('declared', readDeclaredJson(root))).toEqual([]);
});

test('the released lab files are valid', () => {
  const labs = readKeptLabs(folder);
  expect(labs.length).toBeGreaterThan(10);
  for (const [path, text] of labs) expect(() => readLab(basename(path, '.md'), path, text)).not.toThrow();
});

describe('the declarations of the library', () => {
  // The test of the package writes dist/types at the same time.
  const dir = tempDir();
  const entry = join(dir, 'types/app/main/library/index.d.ts');
  beforeAll(async () => {
    await execa(process.execPath, [join(root, '.config/declarations.ts'), join(dir, 'types')]);
  });

  test('have every released type', () => {
    const today = readLibraryTypes(entry);
    expect([...findBreaks('library', today), ...findBreaks('library', today, findTypeChanges)]).toEqual([]);
  });

  test('compile a released program, and one for each mode', async () => {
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

for (const project of projects)
  test.runIf(await canRunProject(project))(
    `${project}: the programs of a released project get every released exit code, verdict and field`,
    // These drills are slow, and `declared.txt` has their fields too.
    { tags: ['upstream', 'drill-checks'].includes(project) ? ['full'] : [] },
    async () => {
      expect(findBreaks(`programs-${project}`, await recordPrograms(root, project, tempDir()))).toEqual([]);
    },
  );

test('the answers of real clusters have every released exit code and field', async () => {
  expect(findBreaks('answers', recordAnswers(await collectAnswers(root)))).toEqual([]);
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
