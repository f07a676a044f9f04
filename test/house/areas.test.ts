import { expect, test } from 'vitest';
import { areaNames, checkAreas, selectArea } from '../../.config/test/areas.ts';
import { splitTestFiles } from '../../.config/test/suites.ts';
import { root } from '../support/root.ts';

const { quick, rest, fullOnly } = splitTestFiles(root);
const paths = [...quick, ...rest, ...fullOnly];
const selections = new Map(areaNames.map((name) => [name, selectArea(name, paths)]));

function findAreas(file: string, fullName: string): readonly string[] {
  return areaNames.filter((name) =>
    selections.get(name)!.some(({ files, names }) => files.includes(file) && (names?.test(fullName) ?? true)),
  );
}

test('each test is in an area, whatever its name', () => {
  for (const name of [...areaNames, 'two\nlines', 'Redis and etcd']) {
    const homeless = paths.filter((path) => findAreas(path, name).length === 0);
    expect(homeless, 'Give each file an area in .config/test/areas.ts').toEqual([]);
  }
});

test.for([
  ['on PostgreSQL', 'postgres'],
  ['drivers on mysql MariaDB Connector/J', 'mysql'],
  ['on replab', 'core'],
] as const)('in a mixed file, "%s" belongs to %s', ([name, area]) => {
  expect(
    findAreas('test/e2e/engines/conformance.test.ts', name),
    'Keep this file in `mixedFiles` of .config/test/areas.ts',
  ).toEqual([area]);
});

test('a glob that matches no file is an error', () => {
  expect(() => checkAreas(paths), 'Correct or remove the glob in .config/test/areas.ts').not.toThrow();
  expect(() => checkAreas(paths.filter((path) => path !== 'test/e2e/drill.test.ts'))).toThrow('e2e/drill');
});

test('the released interface is tested in each area that can break it', () => {
  const found = findAreas('test/releases/interface.test.ts', 'postgres: a released project');
  expect(found, 'List test/releases/interface.test.ts in these areas of .config/test/areas.ts').toEqual([
    'course',
    'programs',
    'challenges',
    'postgres',
    'core',
  ]);
});
