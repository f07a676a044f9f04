import { execFileSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { commandNames } from '../src/app/commands/commands.ts';
import { faultKinds } from '../src/faults/faults.ts';
import { replicationModes } from '../src/replication/modes.ts';
import { parts } from './bench/parts.ts';
import { folderBreaches, folders, importBreaches, listLocalImports, tableBreaches } from './house/folders.ts';
import { freshReadmes } from './house/generated.ts';
import { foldersIn, read, sourcesIn } from './house/sources.ts';
import { root } from './support/root.ts';

const source = sourcesIn('src', /\.ts$/);
const tests = sourcesIn('test', /\.ts$/);
/** Loads every command, which takes seconds on a busy machine: not inside a test, where time is limited. */
const fresh = await freshReadmes();

describe('folders', () => {
  test('import only what the table allows', () => {
    expect(source.size).toBeGreaterThan(50);
    expect(importBreaches(source)).toEqual([]);
  });

  test('only commands import from a group of commands, and a screen not even from shared/', () => {
    const breaches = [];
    for (const [path, imported] of listLocalImports(source)) {
      const folder = /^src\/app\/commands\/([^/]+)\//.exec(imported)?.[1];
      const isCommand = /^src\/app\/commands\/(?!shared\/)/.test(path);
      const mayShare = folder === 'shared' && !path.startsWith('src/app/watch/');
      if (folder !== undefined && !isCommand && !mayShare) breaches.push(`${path} -> ${imported}`);
    }
    expect(listLocalImports(source)).toContainEqual(['src/app/watch/keys.ts', 'src/app/text/view-names.ts']);
    expect(breaches).toEqual([]);
  });

  test('the table goes downward only, and what is pure stays pure', () => {
    expect(tableBreaches()).toEqual([]);
  });

  test('every folder has a row in the table and contains code, and every row has a folder', () => {
    const groups = new Set(Object.keys(folders).flatMap((name) => name.match(/^\w+(?=\/)/) ?? []));
    const present = foldersIn('src').flatMap((name) =>
      groups.has(name) ? foldersIn(`src/${name}`).map((inner) => `${name}/${inner}`) : [name],
    );
    expect(folderBreaches(source, present)).toEqual([]);
  });

  test('src/README.md lists them in the same order, and marks the pure ones', () => {
    const rows = read('src/README.md').matchAll(/^\| \[`([\w/-]+)\/`\]\(\1\/README\.md\) \| (✓?)/gm);
    const listed = [...rows].map(([, name, mark]) => ({ name, pure: mark === '✓' }));
    expect(listed).toEqual(
      Object.entries(folders).map(([name, { pure }]) => ({ name, pure: pure === true })),
    );
  });

  test.for(Object.keys(folders))('%s says what it is in a README with one title', (folder) => {
    const titles = read(`src/${folder}/README.md`).match(/^# .+$/gm);
    expect(titles).toHaveLength(1);
  });
});

test('only one module reads /proc, which macOS lacks', () => {
  const hasPath = (text: string) =>
    /(?<![\w.])\/proc\b|'\/', 'proc/.test(text.replaceAll(/^\s*(?:\/\/|\/?\*).*/gm, ''));
  expect([...source].filter(([, text]) => hasPath(text)).map(([path]) => path)).toEqual([
    'src/cluster/os/proc.ts',
  ]);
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

  test('a folder without a row, a row without a folder, an empty folder', () => {
    const files = new Map([['src/a/a.ts', '']]);
    expect(folderBreaches(files, ['a', 'b'], ['a', 'c'])).toEqual([
      'src/b: not in the table',
      'src/c: in the table only',
      'src/b: empty',
    ]);
  });
});

describe('registries', () => {
  test.for(Object.keys(faultKinds))('fault %s: a file, a test that runs it, a line of docs', (kind) => {
    expect(source.has(`src/faults/${kind}.ts`)).toBe(true);
    const files = ['flow-examples', 'node-conformance.test', 'trap.test'];
    const runs = files.map((name) => tests.get(`test/faults/${name}.ts`));
    expect(runs.join('\n')).toContain(`'${kind} `);
    expect(read('src/faults/README.md')).toMatch(new RegExp(`^[|*-] *\`${kind}\\b`, 'm'));
  });

  test.for(replicationModes.map(({ name }) => name))(
    'mode %s: a folder with its rules, tests, a run of seeds',
    (name) => {
      expect(foldersIn('src/replication')).toContain(name);
      expect(read(`src/replication/${name}/README.md`)).toMatch(/^## Rules$/m);
      expect([...tests].filter(([, text]) => text.includes(`/src/replication/${name}/`))).not.toEqual([]);
      const seeds = [...tests].filter(([path]) => path.endsWith('.seeds.test.ts'));
      expect(seeds.filter(([, text]) => text.includes(`'${name}'`))).not.toEqual([]);
    },
  );

  const endToEnd = [...tests].filter(([path]) => path.startsWith('test/e2e/')).map(([, text]) => text);

  test.for(commandNames)('command %s: a file, and an end-to-end test that runs it', (name) => {
    const paths = foldersIn('src/app/commands').flatMap((group) => [
      `src/app/commands/${group}/${name}.ts`,
      `src/app/commands/${group}/${name}/${name}.ts`,
    ]);
    expect(paths.filter((path) => source.has(path))).toHaveLength(1);
    const run = new RegExp(String.raw`(?:\[|\b(?:ok|json|run)(?:<[^>]*>)?\()\s*'${name}'`);
    expect(endToEnd.some((text) => run.test(text))).toBe(true);
  });

  test.for([...fresh])('%s has what `npm run docs` writes', ([path, text]) => {
    expect(read(path)).toBe(text);
  });

  test('bench: its README names every part', () => {
    const text = read('test/bench/README.md').replaceAll(/\s+/g, ' ');
    expect(text).toContain(`parts: ${Object.keys(parts).join(', ')}.`);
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
    expect(naming.toSorted()).toEqual([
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
    expect(sleepers.map(([path]) => path)).toEqual([]);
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
    expect(findTestsWith(new RegExp(`${option}|${lastArgument}`, 'm'))).toEqual([
      'test/cluster/proxy/streams.ts',
      'test/cluster/supervisor/interrupted.test.ts',
    ]);
  });

  test('of tests take a free port from `reservePorts`: any process may get one that a test has closed', () => {
    const closesAtOnce = /\.address\(\) as AddressInfo\)?(?:\.port)?;\s+(?:await [^;]*)?\b\w+\.close\(/;
    // This one tests which ports the kernel hands out.
    expect(findTestsWith(closesAtOnce)).toEqual(['test/cluster/proxy/ports.test.ts']);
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
    expect(named).toEqual([]);
  });
});
