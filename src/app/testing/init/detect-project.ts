/**
 * For `replab init`: finds the values for replab.yaml in the files of the current directory. A Compose file with the image
 * postgres gives `engine`, a directory of SQL migrations gives `init`, and the test script of package.json gives `test`.
 *
 * A finding is certain only if it rests on a clear fact, such as an image, the scheme of a URL or a framework's own file. Any
 * other has a `doubt`, and becomes a comment. What `init` sees but cannot use gets a warning.
 */
import { hasSql } from '../../../cluster/servers/engine-lists.ts';
import { engines } from '../../../engines/engines.ts';
import { commandKeys, detectCommands, warnOfServerPort, type CommandDoubts } from './commands.ts';
import { hasDatabaseSign } from './database-signs.ts';
import { detectDrivers } from './drivers.ts';
import { anySqlEngine, detectEnv } from './env.ts';
import { findConfigDoubt, findFrameworks } from './frameworks.ts';
import { Project, type Finding } from './project.ts';
import { chooseSchema } from './schema.ts';
import { chooseStores, hasSqlImage, listForeignImages } from './stores.ts';
import { readServiceTiers } from '../../commands/shared/project/compose.ts';
import { listProjectVariables } from './variables.ts';
import { checkVersion } from './versions.ts';

export interface Detection {
  /** At most one for each key is certain, except for `env`. */
  readonly findings: readonly Finding[];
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
  const tiers = readServiceTiers('.', project.paths, project.warnOfUnreadable);
  const frameworks = findFrameworks(project);
  const variables = listProjectVariables(project, tiers, frameworks);
  const findings: Finding[] = [];
  const downloads: string[] = [];

  const { main, second } = chooseStores(project, { tiers, variables, hasFramework: frameworks.length > 0 });
  for (const [key, store] of [
    ['engine', main],
    ['with', second],
  ] as const) {
    if (store === undefined) continue;
    const checked = await checkVersion(project, key, store);
    findings.push(...checked.findings);
    if (checked.download !== null) downloads.push(checked.download);
  }
  const usesDatabase =
    main !== undefined || frameworks.length > 0 || hasDatabaseSign(project, tiers, variables.all);

  const stores = [main?.engine ?? anySqlEngine, ...(second === undefined ? [] : [second.engine])];
  const env = detectEnv(project, variables, stores, frameworks);
  const drivers = detectDrivers(variables.all, main?.engine, frameworks);

  // A command is active only if the program surely gets the address of the cluster. The most specific doubt is named.
  const setNames = new Set(['DATABASE_URL', ...env.entries.map(({ name }) => name.toUpperCase())]);
  const configDoubt = frameworks.map((framework) => findConfigDoubt(framework, setNames)).find(Boolean);
  const doubts: CommandDoubts = {};
  for (const key of commandKeys)
    if (usesDatabase || key === 'setup') doubts[key] = drivers.doubts[key] ?? configDoubt ?? env.doubt;

  const addressed = main === undefined ? engines.filter(hasSql) : stores;
  const commands = detectCommands(project, frameworks, addressed, doubts);
  warnOfServerPort(project, variables.all, commands.commands);
  return {
    findings: [
      ...findings,
      ...chooseSchema(project, main?.engine, commands, env.entries),
      ...env.findings,
      ...drivers.findings,
      ...commands.commands.filter(({ key }) => key !== 'setup'),
    ],
    warnings: [...project.warnings],
    downloads,
    needsUpstream: main === undefined && !hasSqlImage(tiers) && listForeignImages(tiers).length > 0,
    usesDatabase,
  };
}
