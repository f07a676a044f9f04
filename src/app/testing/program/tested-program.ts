/**
 * Reads the program that `run`, `drill` or `sweep` tests, and refuses mistakes before a cluster starts, which takes seconds.
 * For example, `replab run --engine postgres --with redis -- npm test` gives the command `npm test`, the stores `postgres`
 * and `redis`, and a cluster name such as run-3fa9c1.
 */
import { randomBytes } from 'node:crypto';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { beginJunitFile } from '../../../cluster/user-files/replace.ts';
import { didYouMean } from '../../../lib/closest-word.ts';
import { dropFolder, quoteLiterally } from '../../../lib/shell-words.ts';
import type { Context } from '../../cli/command.ts';
import { guardDatabase, type DatabaseGuard } from '../../commands/clusters/guard-database.ts';
import { refuseProgramInLab } from '../../commands/clusters/setup-command.ts';
import type { StartValues } from '../../commands/clusters/up-options.ts';
import { labNames, ownLabs } from '../../commands/shared/lab-names.ts';
import { commandKeys, type ProgramCommand } from '../../commands/shared/program-commands.ts';
import { requireUserProgram } from '../../commands/shared/program/user-program.ts';
import type { AcceptOptions } from '../accepted/accepted.ts';
import { listStores } from '../stores/store-names.ts';
import { createProgramHider } from './secrets.ts';
import type { ServeOptions } from './user-server.ts';

export interface TestedProgram {
  /** The user's command as results show it, and as the file of accepted results identifies it. */
  readonly command: readonly string[];
  /** The words that start it. They differ from `command` only if it comes from replab.yaml. */
  readonly argv: readonly string[];
  /** The engine of the main store, and with `--with` that of the second. */
  readonly stores: readonly string[];
  /** The name for the new cluster of the main store. */
  readonly clusterName: string;
  /** Hides the secrets of the user's command and options. Each text for a file goes through it. */
  readonly hideSecrets: (text: string) => string;
  /** Closes the ports of the user's own databases. If the program fails for an unknown reason, a closed port may be the cause. */
  readonly guard: DatabaseGuard;
}

/** The options that `run`, `drill` and `sweep` have in common. */
export interface ProgramOptions extends StartValues, ServeOptions, AcceptOptions {
  readonly with: string | null;
  readonly report: readonly string[];
  readonly only?: readonly { readonly store: string | null }[];
  readonly junit?: string | null;
}

/**
 * With these traps, the shell waits for its child, which gets each signal too. Without them it would die at once, and replab
 * would terminate the child in the middle of its cleanup.
 */
const signalTraps =
  "trap 'exit 129' HUP; trap 'exit 130' INT; trap 'exit 131' QUIT; trap 'exit 143' TERM; trap : USR1 USR2; ";

/** `typed`: the words after `--`. Throws `usage` and `wrong-database`. */
export async function readProgram(
  context: Context,
  name: ProgramCommand,
  typed: readonly string[],
  options: ProgramOptions,
): Promise<TestedProgram> {
  const { command, argv } = await checkCommand(context, name, typed, options);
  const stores = requireStores(name, options);
  // REPLAB_CLUSTER names a cluster that exists, such as that of an outer `run`. Only `-c` names the new one.
  const clusterName = context.typedCluster ?? nameNewCluster(name);
  const guard = guardDatabase(context, clusterName, options, argv);
  return {
    command,
    argv,
    stores,
    clusterName,
    guard,
    hideSecrets: createProgramHider(context, command, options),
  };
}

export function nameNewCluster(command: ProgramCommand): string {
  return `${command}-${randomBytes(3).toString('hex')}`;
}

/** Takes the user's command from the command line or from replab.yaml, and checks it and the files that it has to write. */
export async function checkCommand(
  context: Context,
  command: ProgramCommand,
  typed: readonly string[],
  options: ProgramOptions,
): Promise<Pick<TestedProgram, 'command' | 'argv'>> {
  const { fileCommand } = context;
  // Without -e, only the last line of a script would decide its exit code.
  const argv = fileCommand === undefined ? typed : ['sh', '-ec', signalTraps + fileCommand];
  if (argv.length === 0) throw usageError(command, describeMissing(context, command));
  const { junit = null } = options;
  if (junit !== null) beginJunitFile(command, junit);
  await checkProgram(context, command, argv[0]!, options);
  return { argv, command: fileCommand === undefined ? typed : toTypedWords(dropFolder(fileCommand).trim()) };
}

/** Returns the engines of the stores, and refuses an option that names another. */
function requireStores(command: ProgramCommand, options: ProgramOptions): readonly string[] {
  const stores = listStores(command, options);
  const stray = options.only?.find(({ store }) => store !== null && !stores.includes(store));
  if (stray !== undefined)
    throw usageError(
      command,
      `--only names the store ${stray.store}, but neither --engine nor --with starts it.`,
    );
  const orphan = stores.length === 1 && options.env.find(({ store }) => store === 'second');
  if (orphan) throw usageError(command, `--env ${orphan.name} names the second store, so it needs --with.`);
  const sentinel = stores.length > 1 && options.env.find((url) => 'sentinel' in url.options);
  if (sentinel)
    throw usageError(
      command,
      `--env ${sentinel.name} needs Sentinels, which the second store lacks. Use ${sentinel.name}=redis.`,
    );
  return stores;
}

function describeMissing({ optionsFile }: Context, command: ProgramCommand): string {
  const what =
    command === 'drill'
      ? 'PROBE is missing: a command that makes your server write once, such as a request with curl.'
      : 'COMMAND is missing: your program or your tests.';
  const file = optionsFile ?? 'replab.yaml, which `replab init` writes';
  return `${what} Give it after --, or as \`${commandKeys[command]}:\` in ${file}.`;
}

/** The words that a user would type after `--`, so that accepted results still match a command that moves into replab.yaml. */
function toTypedWords(line: string): readonly string[] {
  const words = line.split(/ +/);
  const isPlain = !words[0]!.includes('=') && words.every((word) => quoteLiterally(word) === word);
  return isPlain ? words : ['sh', '-c', line];
}

async function checkProgram(
  context: Context,
  command: ProgramCommand,
  program: string,
  options: ProgramOptions,
): Promise<void> {
  refuseProgramInLab(context, command, `\`${command}\``);
  const needless = ['ready', 'keep-server', 'skip-startup'].find(
    (name) => context.typed?.options[name]?.length,
  );
  if (options.serve === null && needless !== undefined)
    throw usageError(command, `--${needless} needs a server. Add \`--serve 'COMMAND'\`.`);
  if (options.serve !== null && options.env.some(({ name }) => name === 'PORT'))
    throw usageError(command, '--env cannot set PORT, because --serve puts the port of your server there.');
  if (options.report.length > 0)
    (await import('../../commands/shared/report-file.ts')).requireReportFiles(command, options.report, null);
  // The set-up may build the program. A name with an option in it is no path, but a line in quotes.
  if (options.setup !== null && program.includes('/') && !/\s-/.test(program)) return;
  try {
    requireUserProgram(program);
  } catch (error) {
    if (labNames(ownLabs()).includes(program))
      throw usageError(
        command,
        `${program} is a lab, and no program.${didYouMean(`\`replab lab run ${program}\``)}`,
      );
    throw error;
  }
}
