import { execFileSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { commandNames } from '../src/app/main/commands.ts';
import { faultKinds } from '../src/faults/faults.ts';
import { replicationModes } from '../src/replication/modes.ts';
import { parts } from './bench/parts.ts';
import { folderBreaches, folders, importBreaches, listLocalImports, tableBreaches } from './house/folders.ts';
import { freshReadmes } from './house/generated.ts';
import { foldersIn, read, sourcesIn } from './house/sources.ts';
import { root } from './support/root.ts';

const source = sourcesIn('src', /\.tsx?$/);
const tests = sourcesIn('test', /\.tsx?$/);
/** Loads every command, which takes seconds on a busy machine: not inside a test, where time is limited. */
const fresh = await freshReadmes();

/** Fails with one line that says what to do, and prints no value. */
function expectThat(isSo: boolean, advice: string): void {
  if (!isSo) expect.fail(advice);
}

describe('folders', () => {
  test('import only what the table allows', () => {
    expect(source.size).toBeGreaterThan(50);
    expect(
      importBreaches(source),
      'Move the imported code down, or allow the import in test/house/folders.ts',
    ).toEqual([]);
  });

  test('only commands, app/testing and compare import from a group of commands, and a screen not even from shared/', () => {
    const breaches = [];
    for (const [path, imported] of listLocalImports(source)) {
      const folder = /^src\/app\/commands\/([^/]+)\//.exec(imported)?.[1];
      // app/testing starts its clusters with the code of `up`, and `compare` checks its settings with that of `up` and `load`.
      const mayUseGroups =
        /^src\/app\/(?:commands\/(?!shared\/)|\w+\/commands\/|testing\/|labs\/compare\/)/.test(path);
      const mayShare = folder === 'shared' && !/^src\/app\/(?:watch|labs\/screens)\//.test(path);
      if (folder !== undefined && !mayUseGroups && !mayShare) breaches.push(`${path} -> ${imported}`);
    }
    expect(listLocalImports(source)).toContainEqual([
      'src/app/watch/keys/bindings.ts',
      'src/app/text/view-names.ts',
    ]);
    expect(
      breaches,
      'Move the imported code to src/app/commands/shared/, or for a screen to src/app/text/',
    ).toEqual([]);
  });

  test('the table goes downward only, and what is pure stays pure', () => {
    expect(tableBreaches(), 'In test/house/folders.ts, list each folder above those that it imports').toEqual(
      [],
    );
  });

  test('every folder has a row in the table and contains code, and every row has a folder', () => {
    const groups = new Set(Object.keys(folders).flatMap((name) => name.match(/^\w+(?=\/)/) ?? []));
    const present = foldersIn('src').flatMap((name) =>
      groups.has(name) ? foldersIn(`src/${name}`).map((inner) => `${name}/${inner}`) : [name],
    );
    const breaches = folderBreaches(source, present);
    expectThat(breaches.length === 0, breaches.join('; '));
  });

  test('src/README.md lists them in the same order, and marks the pure ones', () => {
    const rows = read('src/README.md').matchAll(/^\| \[`([\w/-]+)\/`\]\(\1\/README\.md\) \| (✓?)/gm);
    const listed = [...rows].map(([, name, mark]) => ({ name, pure: mark === '✓' }));
    expect(listed, 'Give the table of folders in src/README.md the rows of test/house/folders.ts').toEqual(
      Object.entries(folders).map(([name, { pure }]) => ({ name, pure: pure === true })),
    );
  });

  test.for(Object.keys(folders))('%s says what it is in a README with one title', (folder) => {
    const titles = read(`src/${folder}/README.md`).match(/^# .+$/gm);
    expectThat(titles?.length === 1, `Give src/${folder}/README.md exactly one title`);
  });
});

test('only one module reads /proc, which macOS lacks', () => {
  const hasPath = (text: string) =>
    /(?<![\w.])\/proc\b|'\/', 'proc/.test(text.replaceAll(/^\s*(?:\/\/|\/?\*).*/gm, ''));
  expect(
    [...source].filter(([, text]) => hasPath(text)).map(([path]) => path),
    'Read /proc through src/cluster/os/proc.ts',
  ).toEqual(['src/cluster/os/proc.ts']);
});

describe('the checks of folders catch', () => {
  const breachesOf = (path: string, text: string): string[] => importBreaches(new Map([[path, text]]));

  test.for([
    [
      'an upward import',
      'src/lib/a.ts',
      `import { Node } from '../node/process/node.ts';`,
      'lib may not import node/process',
    ],
    [
      'a look-up of an engine',
      'src/cluster/client/a.ts',
      `import { findKind } from '../../engines/engines.ts';`,
      'cluster/client may not import engines',
    ],
    [
      'a type',
      'src/lib/a.ts',
      `import type { Node } from '../node/process/node.ts';`,
      'lib may not import node/process',
    ],
    [
      'a type in passing',
      'src/lib/a.ts',
      `let node: import('../node/process/node.ts').Node;`,
      'lib may not import node/process',
    ],
    [
      'several lines',
      'src/lib/a.ts',
      `import {\n  a,\n  b,\n} from '../node/process/node.ts';`,
      'lib may not import node/process',
    ],
    [
      'a re-export',
      'src/lib/a.ts',
      `export { Node } from '../node/process/node.ts';`,
      'lib may not import node/process',
    ],
    [
      'a lazy import',
      'src/node/process/a.ts',
      `await import('../../app/cli/main.ts');`,
      'node/process may not import app/cli',
    ],
    [
      'a side effect',
      'src/node/process/a.ts',
      `import '../../app/cli/main.ts';`,
      'node/process may not import app/cli',
    ],
    [
      'the platform',
      'src/lib/a.ts',
      `import { join } from 'node:fs/promises';`,
      'a pure folder uses no platform API',
    ],
    ['a package', 'src/node/process/a.ts', `import * as z from 'zod';`, 'not a package of this folder'],
    [
      'a test',
      'src/node/process/a.ts',
      `import { until } from '../../../test/support/until.ts';`,
      'outside src/',
    ],
    [
      'a loose file',
      'src/loose.ts',
      `import { Heap } from './lib/heap.ts';`,
      'its folder is not in the table',
    ],
  ] as const)('%s', ([, path, text, why]) => {
    expect(breachesOf(path, text)).toEqual([expect.stringContaining(`: ${why}`)]);
  });

  test('imports that are fine, without a word', () => {
    expect(
      breachesOf(
        'src/node/process/a.ts',
        `import { Heap } from '../../lib/heap.ts';\nimport net from 'node:net';`,
      ),
    ).toEqual([]);
  });

  test('a table that points upward, or lets a pure folder out', () => {
    const table = {
      top: { from: ['pure'] },
      pure: { from: ['bottom'], pure: true },
      bottom: { from: ['top'] },
    } as const;
    expect(tableBreaches(table)).toEqual(['pure -> bottom: not pure', 'bottom -> top: not below it']);
  });

  test('a folder without a row, and a row without code', () => {
    const files = new Map([['src/a/a.ts', '']]);
    expect(folderBreaches(files, ['a', 'b'], ['a', 'c'])).toEqual([
      'src/b: add a row to test/house/folders.ts',
      'src/c has no code: remove its row from test/house/folders.ts',
    ]);
  });
});

describe('registries', () => {
  test.for(Object.keys(faultKinds))('fault %s: a file, a test that runs it, a line of docs', (kind) => {
    expectThat(source.has(`src/faults/${kind}.ts`), `Declare the fault in src/faults/${kind}.ts`);
    const files = ['flow-examples', 'node-conformance.test', 'trap.test'];
    const runs = files.map((name) => tests.get(`test/faults/${name}.ts`));
    expectThat(
      runs.join('\n').includes(`'${kind} `),
      `Add an example of \`${kind}\` to test/faults/flow-examples.ts`,
    );
    const row = new RegExp(`^[|*-] *\`${kind}\\b`, 'm');
    expectThat(row.test(read('src/faults/README.md')), `Add a row for \`${kind}\` to src/faults/README.md`);
  });

  test.for(replicationModes.map(({ name }) => name))(
    'mode %s: a folder with its rules, tests, a run of seeds',
    (name) => {
      const folder = `src/replication/${name}`;
      expectThat(foldersIn('src/replication').includes(name), `Put the mode into ${folder}/`);
      expectThat(
        /^## Rules$/m.test(read(`${folder}/README.md`)),
        `Add a section "Rules" to ${folder}/README.md`,
      );
      expectThat(
        [...tests.values()].some((text) => text.includes(`/${folder}/`)),
        `Add a test of ${folder}/`,
      );
      const seeds = [...tests].filter(([path]) => path.endsWith('.seeds.test.ts'));
      expectThat(
        seeds.some(([, text]) => text.includes(`'${name}'`)),
        `Add a *.seeds.test.ts that runs ${name}`,
      );
    },
  );

  const endToEnd = [...tests].filter(([path]) => path.startsWith('test/e2e/')).map(([, text]) => text);

  test.for(commandNames)('command %s: a file, and an end-to-end test that runs it', (name) => {
    const file = new RegExp(String.raw`^src/app/(?:commands/(?!shared/)\w+|\w+/commands)/${name}\.ts$`);
    const files = [...source.keys()].filter((path) => file.test(path));
    expect(files.length, `Declare \`${name}\` in one file ${name}.ts, in a folder of commands`).toBe(1);
    const run = new RegExp(String.raw`(?:\[|\b(?:ok|json|run)(?:<[^>]*>)?\()\s*'${name}'`);
    expectThat(
      endToEnd.some((text) => run.test(text)),
      `Add a test to test/e2e/ that runs \`${name}\``,
    );
  });

  test.for([...fresh])('%s has what `npm run docs` writes', ([path, text]) => {
    expectThat(read(path) === text, `Run \`npm run docs\` to update ${path}`);
  });

  test('bench: its README names every part', () => {
    const text = read('test/bench/README.md').replaceAll(/\s+/g, ' ');
    const list = `parts: ${Object.keys(parts).join(', ')}.`;
    expectThat(text.includes(list), `Write into test/bench/README.md: ${list}`);
  });

  test('have rows', () => {
    expect(commandNames.length).toBeGreaterThan(0);
    expect(Object.keys(faultKinds).length).toBeGreaterThan(0);
    expect(replicationModes.length).toBeGreaterThan(0);
  });
});

describe('files', () => {
  test('name the built-in engine only for stored records: other code asks for an ability', () => {
    const naming = [...source].filter(([, text]) => /\bbuiltInEngine\b/.test(text)).map(([path]) => path);
    expect(
      naming.toSorted(),
      'Ask `cluster.kind` for an ability, and not for the name of its engine',
    ).toEqual([
      // A snapshot records its engine, and the playground simulates only this one.
      'src/app/labs/playground/cluster.ts',
      'src/cluster/load/setup.ts',
      'src/model/spec.ts',
    ]);
  });

  test('of tests never wait for a time to pass: `until` waits for facts', () => {
    const sleeps = /\bsetTimeout (as|=)|\bsetTimeout\(|\bAtomics\.wait\(/;
    // The soak kills at drawn instants, the bench measures over a time: letting it pass is what they do.
    const may = (path: string): boolean =>
      path === 'test/support/until.ts' || /\/(fixtures|soak|bench)\//.test(path);
    const sleepers = [...tests].filter(
      ([path, text]) => !may(path) && path !== 'test/tidy.test.ts' && sleeps.test(text),
    );
    expect(
      sleepers.map(([path]) => path),
      'Wait for a condition, with `until` of test/support/until.ts',
    ).toEqual([]);
  });

  /** The files of the suite in which `pattern` occurs. The programs that tests start, and the benchmarks, have their own rules. */
  const findTestsWith = (pattern: RegExp): string[] =>
    [...tests]
      .filter(([path]) => !/\/(fixtures|soak|bench|corpus|example)\/|^test\/tidy/.test(path))
      .flatMap(([path, text]) => (pattern.test(text) ? [path] : []))
      .toSorted();

  test('of tests take a limit of seconds from support/limits.ts', () => {
    const option = String.raw`\b(?:timeout|testTimeout|hookTimeout|deadlineMs): \d[\d_]{3,}`;
    const lastArgument = String.raw`^ *\}, \d[\d_]{4,}\);`;
    // These two wait less than a timer that would make their condition true in spite of a bug.
    expect(
      findTestsWith(new RegExp(`${option}|${lastArgument}`, 'm')),
      'Take the time limit from test/support/limits.ts',
    ).toEqual(['test/cluster/proxy/streams.ts', 'test/cluster/supervisor/interrupted.test.ts']);
  });

  test('of tests take a free port from `reservePorts`: any process may get one that a test has closed', () => {
    const closesAtOnce = /\.address\(\) as AddressInfo\)?(?:\.port)?;\s+(?:await [^;]*)?\b\w+\.close\(/;
    // This one tests which ports the kernel hands out.
    expect(findTestsWith(closesAtOnce), 'Get the port from `reservePorts`').toEqual([
      'test/cluster/proxy/ports.test.ts',
    ]);
  });

  test('name no machine, and no registry', () => {
    const tracked = execFileSync('git', ['ls-files', '-z'], { cwd: root, encoding: 'utf8' })
      .split('\0')
      .filter(Boolean);
    expect(tracked.length).toBeGreaterThan(100);
    const local = new RegExp(
      String.raw`(?<![\w.~-])/(?:home|Users|root|work)/\w|"resolved":|\bregistry\.\w+\.\w+`,
    );
    const named = tracked.filter((path) => path !== 'test/tidy.test.ts' && local.test(read(path)));
    expect(named, 'Remove the path of a machine, or the host of a registry, from these files').toEqual([]);
  });
});
