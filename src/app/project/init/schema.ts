/**
 * Chooses what creates the schema: `init`, a directory of migrations that replab loads, or `setup`, a command of the project.
 * At most one is active, and `#` marks a guess. A fallback is a second-choice command, such as `prisma db push`.
 *
 *     setup        the server migrates   else, with migrations   else
 *     certain      setup, # init         setup, # init           setup
 *     a guess      # setup, # init       init, # setup           # setup
 *     a fallback   # setup, # init       init                    setup
 *     none         # init                init                    a sentence on migrations in code
 */
import type { EngineRow } from '../../../engines/engine-row.ts';
import { joinWithAnd } from '../../../lib/text.ts';
import type { EnvEntry } from '../database-variables.ts';
import type { ProjectCommands } from './commands.ts';
import { findMigrations } from './migrations.ts';
import { addDoubt, type Finding, type Project } from './project.ts';

const maxNamed = 3;
/** replab does not record the migrations that it loads, so the server would run them again. */
const startupDoubt = 'the server may run the migrations itself, at startup';

/** `entries`: the variables of the main store. */
export function chooseSchema(
  project: Project,
  engine: EngineRow | undefined,
  { commands, serverMigrates }: ProjectCommands,
  entries: readonly EnvEntry[],
): readonly Finding[] {
  const setup = commands.find(({ key }) => key === 'setup');
  const { loadable, unloadable } = findMigrations(project, engine);
  if (setup === undefined && unloadable.length > 0) warnOfUnloadable(project, unloadable);

  if (setup !== undefined && setup.doubt === undefined && setup.isFallback !== true)
    return [setup, ...loadable.map((finding) => addDoubt(finding, 'setup already creates the schema'))];

  const migrations = loadable.map((finding) =>
    addDoubt(
      finding,
      serverMigrates ? startupDoubt : (findSchemaDoubt(entries) ?? findMigratorDoubt(project, finding)),
    ),
  );
  if (setup === undefined)
    return migrations.length > 0 || serverMigrates ? migrations : guessSchemaFile(project);
  if (setup.isFallback !== true) return [...migrations, setup];

  if (serverMigrates) return [...migrations, addDoubt(setup, startupDoubt)];
  return migrations.some((finding) => finding.doubt === undefined) ? migrations : [...migrations, setup];
}

/** With `?schema=shop`, the program would not see the tables that replab has created in `public`. */
function findSchemaDoubt(entries: readonly EnvEntry[]): string | undefined {
  const choosesSchema = /^(?:(?:current)?schema|search_?path)=(?!public$)/i;
  const entry = entries.find(({ parameters }) => parameters?.some((one) => choosesSchema.test(one)));
  return entry && `${entry.name} chooses a schema, but replab would load the migrations into public`;
}

/** Prisma has no function that runs its migrations. */
function findMigratorDoubt({ source }: Project, migrations: Finding): string | undefined {
  const path = migrations.source.startsWith('Prisma') ? undefined : source.findMigrator();
  return path && `${path} may run the migrations when the server starts`;
}

function guessSchemaFile(project: Project): readonly Finding[] {
  const [path, other] = project.find(/(?:^|\/)(?:schema|structure|init)\.sql$/);
  if (path === undefined || other !== undefined) return [];
  return [
    { key: 'init', value: path, source: path, doubt: 'only its name suggests that it is the whole schema' },
  ];
}

function warnOfUnloadable({ warn }: Project, paths: readonly string[]): void {
  const named = paths.length > maxNamed ? [...paths.slice(0, maxNamed), 'others'] : paths;
  warn(`init leaves out the migrations in ${joinWithAnd(named)}, which only your own tool can run.`);
}
