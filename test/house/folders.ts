import { posix } from 'node:path';

interface Folder {
  /** Folders it may import. */
  readonly from: readonly string[];
  /** Packages it may import. */
  readonly packages?: readonly string[];
  /** Pure: no platform, clock, timer or chance. It imports pure folders only. */
  readonly pure?: true;
}

const clusterBase = ['cluster/state', 'cluster/user-files', 'cluster/control', 'cluster/os'];
const model = ['snapshot', 'wire', 'statements', 'faults', 'model', 'replication', 'lib'];
const kinds = ['modes', 'engines', 'cluster/installations', 'cluster/servers'];
const contracts = [
  'cluster/supervisor',
  'cluster/client',
  'cluster/servers',
  ...clusterBase,
  'node/process',
  'node/store',
  'verify/history',
  ...model,
];
const records = ['verify/challenges', 'verify/checkers', 'verify/workloads', 'verify/history'];
const onClusters = ['cluster/client', ...kinds, ...clusterBase, ...model];
const belowCommands = ['app/report', 'app/report/page', 'app/cli', 'app/text'];

/**
 * The folders of src/, top to bottom, and what each may import. Read this table as the architecture: imports go
 * downward only, so every folder is listed above all folders it may import. A subfolder has a row only if its rules are
 * stricter than those of its parent.
 */
export const folders: Readonly<Record<string, Folder>> = {
  'app/main/library': {
    from: [
      'app/main',
      'app/commands',
      'app/cli',
      'cluster/init',
      'cluster/client',
      ...kinds,
      ...clusterBase,
      'model',
      'replication',
      'lib',
    ],
  },
  'app/main': {
    from: [
      'app/labs',
      'app/testing',
      'app/watch',
      'app/commands',
      ...belowCommands,
      'cluster/init',
      ...onClusters,
    ],
    packages: ['yaml'],
  },
  'app/main/processes': {
    from: ['modes', 'engines', 'cluster/supervisor', 'cluster/load', 'cluster/proxy', ...clusterBase, 'lib'],
  },
  // The two products import nothing from each other.
  'app/labs': {
    from: [
      'app/labs/challenges',
      'app/watch',
      'app/watch/observe',
      'app/commands',
      ...belowCommands,
      'cluster/recording',
      'cluster/load',
      ...onClusters,
      ...records,
    ],
    packages: ['ink', 'marked', 'react', 'valibot', 'yaml'],
  },
  'app/labs/challenges': {
    from: [
      'app/report',
      'cluster/recording',
      'cluster/load',
      'cluster/client',
      ...clusterBase,
      ...records,
      ...model,
    ],
    packages: ['valibot'],
  },
  'app/labs/playground': {
    from: ['app/report/page', 'cluster/control', 'verify/sim', 'verify/checkers', 'verify/history', ...model],
    packages: ['jsonata'],
  },
  'app/testing': {
    from: [
      'app/testing/sweep/traces',
      'app/testing/sweep/datasets',
      'app/commands',
      'app/commands/shared/project',
      ...belowCommands,
      'cluster/recording',
      'cluster/supervisor',
      'cluster/init',
      // `drill --upstream` has no cluster, so it runs a proxy in the process of the command.
      'cluster/proxy',
      ...onClusters,
    ],
    packages: ['yaml'],
  },
  'app/testing/sweep/traces': { from: ['app/testing/sweep/datasets', 'statements', 'model'], pure: true },
  'app/testing/sweep/datasets': { from: ['statements', 'model', 'replication', 'lib'], pure: true },
  'app/watch': {
    from: [
      'app/watch/observe',
      'app/commands',
      ...belowCommands,
      'cluster/recording',
      ...onClusters,
      'verify/checkers',
      'verify/history',
    ],
    packages: ['chalk', 'ink', 'react'],
  },
  'app/watch/observe': {
    from: [
      'app/report',
      'modes',
      'cluster/recording',
      'cluster/client',
      ...clusterBase,
      'verify/checkers',
      'verify/history',
      ...model,
    ],
  },
  'app/commands': {
    from: [
      'app/commands/shared/project',
      ...belowCommands,
      'cluster/recording',
      'cluster/supervisor',
      'cluster/load',
      'cluster/init',
      ...onClusters,
      'verify/sim',
      ...records,
    ],
    packages: ['valibot', 'yaml'],
  },
  'app/commands/shared/project': {
    from: ['cluster/init', ...kinds, ...clusterBase, 'lib'],
    packages: ['yaml'],
  },
  'app/report': { from: ['app/report/page', 'cluster/recording', 'cluster/load', ...onClusters, ...records] },
  'app/report/page': {
    from: ['cluster/os', 'lib'],
    packages: ['marked', 'd3-array', 'd3-selection', 'd3-zoom'],
  },
  'app/cli': {
    from: ['app/text', 'engines', 'cluster/client', ...clusterBase, 'verify/workloads', ...model],
    packages: ['commander', 'chalk', 'marked', 'minisearch', 'stemmer'],
  },
  'app/text': {
    from: ['cluster/client', 'cluster/servers', 'cluster/control', ...model],
    packages: ['chalk', 'marked'],
  },
  modes: { from: ['engines', 'cluster/load', ...contracts, 'verify/workloads'], packages: ['valibot'] },
  engines: {
    from: ['cluster/init', 'cluster/installations', ...contracts],
    packages: ['pg', 'pg-connection-string', 'mysql2', 'mysql2/promise'],
  },
  'cluster/recording': {
    from: [...clusterBase, 'node/process', 'verify/history', ...model],
    packages: ['valibot'],
  },
  'cluster/supervisor': {
    from: [
      'cluster/installations',
      'cluster/servers',
      ...clusterBase,
      'cluster/proxy',
      'node/process',
      ...model,
    ],
  },
  'cluster/load': { from: ['cluster/client', 'cluster/servers', ...clusterBase, ...records, ...model] },
  'cluster/init': { from: ['cluster/client', 'cluster/servers', ...clusterBase, 'replication', 'lib'] },
  'cluster/client': {
    from: ['cluster/servers', ...clusterBase, 'node/process', 'verify/history', ...model],
    packages: ['jsonata', 'valibot'],
  },
  'cluster/installations': { from: ['cluster/servers', ...clusterBase, 'model', 'lib'] },
  'cluster/servers': {
    from: [...clusterBase, 'node/process', 'node/store', ...model],
  },
  'cluster/proxy': { from: [...clusterBase, 'node/process', ...model] },
  'cluster/state': {
    from: ['cluster/user-files', 'cluster/control', 'cluster/os', ...model],
    packages: ['valibot'],
  },
  'cluster/user-files': { from: ['cluster/control', 'cluster/os', 'lib'], packages: ['yaml'] },
  'cluster/control': { from: ['cluster/os', ...model], packages: ['valibot'] },
  'cluster/os': { from: ['replication', 'lib'], packages: ['execa'] },
  'node/process': { from: ['node/store', ...model] },
  'node/store': { from: model },
  'verify/sim': { from: model },
  'verify/challenges': { from: ['verify/checkers', 'verify/workloads', 'verify/history', 'lib'], pure: true },
  'verify/checkers': { from: ['verify/history', 'replication', 'lib'], pure: true },
  'verify/workloads': { from: ['verify/history', 'lib'], pure: true },
  'verify/history': { from: ['lib'], pure: true },
  snapshot: { from: ['faults', 'model', 'replication', 'lib'], pure: true },
  wire: { from: ['statements', 'model', 'replication', 'lib'], pure: true },
  statements: { from: ['model', 'lib'], pure: true },
  faults: { from: ['model', 'replication', 'lib'], pure: true },
  model: { from: ['replication', 'lib'], pure: true },
  replication: { from: ['lib'], packages: ['yjs'], pure: true },
  lib: { from: [], packages: ['@exodus/bytes/encoding-lite.js', 'get-east-asian-width'], pure: true },
};

/** Path from the repository's root, as in `src/lib/rng.ts`, and the text. */
export type Sources = ReadonlyMap<string, string>;

/** Every import the table does not allow, as `src/lib/a.ts -> ../node/b.ts: why`. */
export function importBreaches(
  sources: Sources,
  table: Readonly<Record<string, Folder>> = folders,
): string[] {
  return [...sources].flatMap(([path, text]) =>
    importsOf(text).flatMap((target) => {
      const why = breachOf(path, target, table);
      return why === null ? [] : [`${path} -> ${target}: ${why}`];
    }),
  );
}

/** Each relative import, as the paths of the importing and the imported file. */
export function listLocalImports(sources: Sources): [string, string][] {
  const imports: [string, string][] = [];
  for (const [path, text] of sources)
    for (const target of importsOf(text))
      if (target.startsWith('.')) imports.push([path, posix.join(posix.dirname(path), target)]);
  return imports;
}

/** Rows that import a folder not below them, unknown folders, and pure folders that import others. */
export function tableBreaches(table: Readonly<Record<string, Folder>> = folders): string[] {
  const order = Object.keys(table);
  return Object.entries(table).flatMap(([name, { from, pure }]) =>
    from.flatMap((lower) => [
      ...(order.indexOf(lower) > order.indexOf(name) ? [] : [`${name} -> ${lower}: not below it`]),
      ...(pure && !table[lower]?.pure ? [`${name} -> ${lower}: not pure`] : []),
    ]),
  );
}

/** Folders of src/ without a row, and rows without code. */
export function folderBreaches(
  sources: Sources,
  present: readonly string[],
  names = Object.keys(folders),
): string[] {
  const withCode = new Set([...sources.keys()].map((path) => folderOf(path, names)));
  return [
    ...present
      .filter((folder) => !names.includes(folder))
      .map((folder) => `src/${folder}: add a row to test/house/folders.ts`),
    ...names
      .filter((name) => !withCode.has(name))
      .map((name) => `src/${name} has no code: remove its row from test/house/folders.ts`),
  ];
}

function breachOf(path: string, target: string, table: Readonly<Record<string, Folder>>): string | null {
  const names = Object.keys(table);
  const folder = folderOf(path, names);
  const row = folder === null ? undefined : table[folder];
  if (row === undefined) return 'its folder is not in the table';
  if (target.startsWith('node:')) return row.pure ? 'a pure folder uses no platform API' : null;
  if (!target.startsWith('.')) return row.packages?.includes(target) ? null : 'not a package of this folder';
  const resolved = posix.join(posix.dirname(path), target);
  if (resolved === 'package.json') return row.pure ? 'outside src/' : null;
  const to = folderOf(resolved, names);
  if (to === null) return 'outside src/';
  return to === folder || row.from.includes(to) ? null : `${folder} may not import ${to}`;
}

/** The innermost folder with a row. */
function folderOf(path: string, names: readonly string[]): string | null {
  const around = names.filter((name) => path.startsWith(`src/${name}/`));
  return around.toSorted((a, b) => b.length - a.length)[0] ?? null;
}

/** The imports of a module: values and types, static and dynamic, and exports from other modules. */
function importsOf(text: string): string[] {
  const statement = /^(?:import|export)\s(?:[^;'"]*?\sfrom\s)?\s*['"]([^'"]+)['"]/gm;
  const expression = /\bimport\(\s*['"]([^'"]+)['"]/g;
  return [statement, expression].flatMap((form) => [...text.matchAll(form)].map((match) => match[1]!));
}
