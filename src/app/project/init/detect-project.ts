/**
 * For `replab init`: detects the values for replab.yaml in the files of the current directory. A Compose file with the image
 * postgres gives `engine`, a directory of SQL migrations gives `init`, and the test script of package.json gives `test`.
 */
import type { EngineRow } from '../../../engines/engine-row.ts';
import { mapVariables } from '../database-variables.ts';
import { detectCommands, type Command } from './commands.ts';
import { hasDatabaseSign } from './database-signs.ts';
import { findFrameworks } from './frameworks.ts';
import { chooseMigrations } from './migrations.ts';
import { Project, type Detected } from './project.ts';
import { chooseStores, listForeignImages, readServiceTiers } from './stores.ts';
import { anySqlEngine, detectEnv, listProjectVariables } from './variables.ts';
import { checkVersion } from './versions.ts';

export interface Detection {
  /** At most one for each key, except `env`. */
  readonly values: readonly Detected[];
  readonly warnings: readonly string[];
  /** The servers that `engines install` has to download first. */
  readonly downloads: readonly string[];
  /** The project has no engine, but a server that only `--upstream` can drill. */
  readonly needsUpstream: boolean;
  /** The project shows a sign of a database, even if its engine is not known. */
  readonly usesDatabase: boolean;
}

export async function detectProject(): Promise<Detection> {
  const project = new Project();
  const tiers = readServiceTiers(project);
  const frameworks = findFrameworks(project);
  const variables = listProjectVariables(project, tiers, frameworks);
  const values: Detected[] = [];
  const downloads: string[] = [];

  const { main, second } = chooseStores(project, { tiers, variables, hasFramework: frameworks.length > 0 });
  for (const [key, store] of [
    ['engine', main],
    ['with', second],
  ] as const) {
    if (store === undefined) continue;
    const { word, download } = await checkVersion(project, store);
    values.push({ key, value: word, source: store.source });
    if (download !== null) downloads.push(download);
  }

  const env = detectEnv(project, variables, { main: main?.engine, second: second?.engine }, frameworks);
  const databaseVariables = mapVariables(variables, main?.engine ?? anySqlEngine).map(({ name }) => name);
  const { commands, serverMigrates } = detectCommands(project, frameworks, databaseVariables);

  const setup = commands.find(({ key }) => key === 'setup');
  const schema = chooseSchema(project, main?.engine, setup, serverMigrates);
  values.push(...schema, ...env, ...commands.filter((command) => command !== setup));
  const needsUpstream = main === undefined && listForeignImages(tiers).length > 0;
  const usesDatabase =
    main !== undefined || frameworks.length > 0 || hasDatabaseSign(project, tiers, variables);
  return { values, warnings: [...project.warnings], downloads, needsUpstream, usesDatabase };
}

/**
 * Chooses what creates the schema: `init`, a directory of migrations that replab loads, or `setup`, a command of the project.
 * At most one is active, because a `setup` with a `risk` is written only as a comment. A fallback is a second-choice command,
 * such as `prisma db push`. If the project's server migrates at startup, it would fail on a schema that `init` has loaded.
 *
 *     setup         the server migrates   else, with migrations   else
 *     no risk       setup                 setup                   setup
 *     with a risk   # setup               init, # setup           # setup
 *     a fallback    nothing               init                    setup, or # setup with a risk
 *     none          nothing               init                    nothing
 */
function chooseSchema(
  project: Project,
  engine: EngineRow | undefined,
  setup: Command | undefined,
  serverMigrates: boolean,
): readonly Detected[] {
  const isPreferred = setup !== undefined && setup.isFallback !== true;
  if (isPreferred && setup.risk === undefined) return [setup];
  if (serverMigrates) return isPreferred ? [setup] : [];

  const migrations = chooseMigrations(project, engine);
  const isSetupShown = setup !== undefined && (isPreferred || migrations.length === 0);
  return isSetupShown ? [...migrations, setup] : migrations;
}
