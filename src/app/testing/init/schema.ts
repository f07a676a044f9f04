/**
 * Chooses what creates the schema: `init`, a directory of migrations that replab loads, or `setup`, a command of the project.
 * At most one is active, and `#` marks a guess. A fallback is a second-choice command, such as `prisma db push`.
 *
 *     setup        the server migrates   else, with migrations   else
 *     certain      setup, # init         setup, # init           setup
 *     a guess      # setup, # init       init, # setup           # setup
 *     a fallback   # setup, # init       init                    setup
 *     none         # init                init                    nothing
 *
 * Migrations in code get a warning unless there is a `setup` to run them.
 */
import type { EngineDescriptor } from '../../../engines/engine-descriptor.ts';
import type { EnvEntry } from '../../commands/shared/project/database-variables.ts';
import type { ProjectCommands } from './commands.ts';
import { findMigrations, type MigrationDirectory } from './migrations.ts';
import { addDoubt, joinSome, type Finding, type Project } from './project.ts';

/** replab does not record the migrations that it loads, so the server would run them again. */
const startupDoubt = 'the server may run the migrations itself, at startup';

/** `entries`: the variables of the main store. */
export function chooseSchema(
  project: Project,
  engine: EngineDescriptor | undefined,
  { commands, serverMigrates }: ProjectCommands,
  entries: readonly EnvEntry[],
): readonly Finding[] {
  const setup = commands.find(({ key }) => key === 'setup');
  const { loadable, unloadable } = findMigrations(project, engine);
  if (setup !== undefined && setup.doubt === undefined && setup.isFallback !== true)
    return [setup, ...loadable.map((finding) => addDoubt(finding, 'setup already creates the schema'))];

  const findDoubt = ({ tool }: MigrationDirectory): string | undefined => {
    if (serverMigrates) return startupDoubt;
    if (tool === null && unloadable.length > 0) return `the migrations may be those in ${unloadable[0]}`;
    // Prisma has no function that runs its migrations.
    const migrator = tool === 'Prisma' ? undefined : project.source.findMigrator();
    return (
      findSchemaDoubt(entries) ?? (migrator && `${migrator} may run the migrations when the server starts`)
    );
  };
  const migrations = loadable.map((directory) => addDoubt(directory, findDoubt(directory)));

  const isLoaded = migrations.some(({ doubt }) => doubt === undefined);
  if (setup !== undefined && setup.isFallback !== true) return [...migrations, setup];
  if (setup !== undefined && !isLoaded)
    return [...migrations, addDoubt(setup, serverMigrates ? startupDoubt : undefined)];

  if (unloadable.length > 0)
    project.warn(
      `init leaves out the migrations in ${joinSome(unloadable)}, which only your own tool can run.`,
    );
  return migrations.length > 0 || serverMigrates ? migrations : guessSchemaFile(project);
}

/** With `?schema=shop`, the program would not see the tables that replab has created in `public`. */
function findSchemaDoubt(entries: readonly EnvEntry[]): string | undefined {
  const choosesSchema = /^(?:(?:current)?schema|search_?path)=(?!public$)/i;
  const entry = entries.find(({ parameters }) => parameters?.some((one) => choosesSchema.test(one)));
  return entry && `${entry.name} chooses a schema, but replab would load the migrations into public`;
}

/** The one file that is named like a schema, or else the project's only SQL file. */
function guessSchemaFile(project: Project): readonly Finding[] {
  const named = project.find(/(?:^|\/)(?:schema|structure|init)\.sql$/);
  const [path, other] = named.length > 0 ? named : project.find(/\.sql$/);
  if (path === undefined || other !== undefined) return [];
  return [{ key: 'init', value: path, source: path, doubt: 'that file may not be the whole schema' }];
}
