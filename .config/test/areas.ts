/** The areas of `npm run test:area`. A test can be in several areas, and `core` also has all that are in no other. */
import { matchesGlob } from 'node:path';
import { weighedGlobs } from './weights.ts';

interface Area {
  /** Globs of test files, without `test/` and `.test.ts`. */
  readonly files: readonly string[];
  /** The area has the name of an engine, and also runs that engine's tests in `mixedFiles`. */
  readonly isEngine?: true;
}

/** `.ci/run` reads the names from this text, so each begins a line, and has only lower-case letters. */
const areas: Readonly<Record<string, Area>> = {
  course: {
    files: [
      'app/labs/**/*',
      'e2e/own-labs/*',
      'e2e/engines/labs',
      'e2e/{compare*,lab*,course,exercises,paced-labs,playground*,site,smoke,task-screen}',
      'releases/{interface,playground}',
    ],
  },
  programs: {
    files: [
      '{app/testing,app/main/library,app/commands/shared/program,app/commands/shared/project,statements,wire}/**/*',
      '**/{*trap*,*dumps}',
      'cluster/init/**/*',
      'e2e/{as-app,baseline,closed-ports,datasets,drill,drill-failovers,drill-lose-reply,drill-upstream,example-apps,failed-reader,init,package,run*,serve,sweep*,two-stores,wrong-database}',
      'e2e/engines/{**/stale-reads,row-reset}',
      'releases/{accepted-results,interface}',
    ],
  },
  challenges: {
    files: [
      '**/challenge*',
      '**/challenge*/**/*',
      'engines/program/*',
      'e2e/own-nodes*',
      'releases/interface',
    ],
  },
  postgres: {
    isEngine: true,
    files: ['**/postgres*', '**/postgres/*', 'e2e/engines/{pg-clients/*,slow-links,stale-reads}'],
  },
  redis: {
    isEngine: true,
    files: ['engines/redis/*', 'e2e/engines/direct', 'wire/resp/*', 'e2e/engines/{redis*,clients}'],
  },
  mariadb: {
    isEngine: true,
    files: ['engines/mariadb/*', 'wire/mysql/*', 'e2e/engines/{mariadb*,copies,log-settings}'],
  },
  mysql: { isEngine: true, files: ['engines/mysql/*', 'wire/mysql/*', 'e2e/engines/mysql*'] },
  etcd: { isEngine: true, files: ['engines/etcd*', 'e2e/engines/etcd*'] },
  couchdb: { isEngine: true, files: ['e2e/engines/{couchdb*,couchdb/*}'] },
  core: { files: ['e2e/package', 'releases/interface'] },
};

/** These test several engines. A test in them belongs to the first engine in its full name, if there is one. */
const mixedFiles: readonly string[] = [
  'e2e/engines/{address,attach,config,conformance*,dropped-rows,dumps,exact-values,held-writes,incidents,labs,logins,mysql,row-reset,versions}',
  'e2e/engines/mysql-clients/*',
  'e2e/{as-app,baseline,compare-recount,datasets,drill,drill-failovers,drill-lose-reply,example-apps,failed-reader,later-losses,package,platforms,run,smoke,sweep*}',
  'e2e/{clients/resp-traps,diff-damage,reading-servers}',
  '**/{supervisor-env,sink/stores,releases/interface,releases/stored}',
];

export const areaNames: readonly string[] = Object.keys(areas);
const engineAreas: readonly string[] = areaNames.filter((name) => areas[name]!.isEngine);

/** The tests of `files` whose full name matches `names`, or else all of them. */
export interface Selection {
  readonly files: readonly string[];
  readonly names?: RegExp;
}

/** The tests of an area among `paths`: its own files, and then its part of the mixed files. */
export function selectArea(name: string, paths: readonly string[]): readonly Selection[] {
  const noEngine = `(?:(?!${engineAreas.join('|')})[^])*`;
  const isMixed = (path: string): boolean => matches(path, mixedFiles);
  const { files, isEngine } = areas[name]!;
  const own = paths.filter((path) => matches(path, files));
  if (name === 'core') {
    const left = paths.filter((path) => !Object.values(areas).some((area) => matches(path, area.files)));
    return [
      { files: [...own, ...left.filter((path) => !isMixed(path))] },
      { files: left.filter(isMixed), names: new RegExp(`^(?i:${noEngine})$`) },
    ];
  }
  if (!isEngine) return [{ files: own }];
  const mixed = paths.filter((path) => isMixed(path) && !own.includes(path));
  return [{ files: own }, { files: mixed, names: new RegExp(`^(?i:${noEngine}${name})`) }];
}

/** Throws if a glob of an area or a weight, or one of its alternatives in braces, matches none of `paths`. */
export function checkAreas(paths: readonly string[]): void {
  const unused = [...Object.values(areas).flatMap(({ files }) => files), ...mixedFiles, ...weighedGlobs]
    .flatMap(expandBraces)
    .filter((glob) => !paths.some((path) => matches(path, [glob])));
  if (unused.length > 0) throw new Error(`.config/test/ has globs that match no test: ${unused.join(', ')}`);
}

function expandBraces(glob: string): readonly string[] {
  const braces = /\{(.*?)\}/.exec(glob);
  return braces === null
    ? [glob]
    : braces[1]!.split(',').flatMap((one) => expandBraces(glob.replace(braces[0], one)));
}

function matches(path: string, globs: readonly string[]): boolean {
  return globs.some((glob) => matchesGlob(path, `test/${glob}.test.ts`));
}
