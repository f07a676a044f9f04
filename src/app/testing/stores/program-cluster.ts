/** `run`, `sweep` and `drill` start a cluster that exists only for a program of the user. */
import { randomBytes } from 'node:crypto';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { beginJunitFile } from '../../../cluster/user-files/replace.ts';
import type { AcceptOptions } from '../accepted/accepted.ts';
import { recordOrThrow } from '../../../cluster/state/attach.ts';
import { readRecord } from '../../../cluster/state/cluster-record.ts';
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { describeLimit } from '../../../cluster/control/errors/facts.ts';
import { clusterDir } from '../../../cluster/state/state-dir.ts';
import { derivePassword } from '../../../cluster/servers/drivers/login.ts';
import { reservePorts } from '../../../cluster/servers/process/reserve-ports.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import { waitable } from '../../../lib/duration.ts';
import { dropFolder, quoteLiterally } from '../../../lib/shell-words.ts';
import { count } from '../../../lib/text.ts';
import { hideInJson, hidePasswords } from '../../../lib/url-password.ts';
import type { PageRun } from '../../report/page/page-data.ts';
import type { PrepareData, ProgramCluster, ProgramHost, HostedOptions } from '../host.ts';
import { createProgramHider } from '../program/secrets.ts';
import { nameSecondCluster } from './store-names.ts';
import { requireUserProgram } from '../../commands/shared/program/user-program.ts';
import type { Context } from '../../cli/command.ts';
import { labNames, ownLabs } from '../../commands/shared/lab-names.ts';
import { commandKeys, type ProgramCommand } from '../../commands/shared/program-commands.ts';
import { withCluster } from '../../commands/shared/with-cluster.ts';
import { didYouMean } from '../../../lib/closest-word.ts';
import { buildProgramEnv } from '../../commands/clusters/program-env.ts';
import { refuseProgramInLab } from '../../commands/clusters/setup-command.ts';
import { asksForBaseline, endStarted, type StartedCluster } from '../../commands/clusters/start-cluster.ts';
import type { StartValues } from '../../commands/clusters/up-options.ts';
import { listStores } from '../../commands/clusters/second-store.ts';
import { isChecked, isNamed } from '../../commands/clusters/check-option.ts';
import { guardDatabase } from '../../commands/clusters/guard-database.ts';
import { startStores } from './start-stores.ts';

type ProgramValues = StartValues &
  HostedOptions & { readonly only?: readonly { readonly store: string | null }[] };

export type CommandValues = ProgramValues & AcceptOptions & { readonly junit?: string | null };

/**
 * With these traps, the shell waits for its child, which gets each signal too. Without them it would die at once, and replab
 * would terminate the child in the middle of its cleanup.
 */
const signalTraps =
  "trap 'exit 129' HUP; trap 'exit 130' INT; trap 'exit 131' QUIT; trap 'exit 143' TERM; trap : USR1 USR2; ";

export async function hostProgram(
  context: Context,
  command: ProgramCommand,
  typed: readonly string[],
  options: CommandValues,
): Promise<ProgramHost> {
  const program = await checkCommand(context, command, typed, options);
  const stores = requireStores(command, options);
  // REPLAB_CLUSTER names a cluster that exists, such as that of an outer `run`. Only `-c` names the new one.
  const cluster = context.typedCluster ?? nameNewCluster(command);
  const guard = guardDatabase(context, cluster, options, program.argv);
  const hideSecrets = createProgramHider(context, program.command, options);
  return {
    ...context,
    ...program,
    stores,
    cluster,
    hideSecrets,
    isChecked: (name) => isChecked(options, name),
    isNamed: (name) => isNamed(options, name),
    explainClosedPorts: guard.explainClosedPorts,
    start: (name, prepare, stop) =>
      startForProgram(
        { ...context, cluster: name },
        command,
        { ...options, guard },
        hideSecrets,
        prepare,
        stop,
      ),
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
  options: CommandValues,
): Promise<Pick<ProgramHost, 'command' | 'argv'>> {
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
function requireStores(command: ProgramCommand, options: ProgramValues): readonly string[] {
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

/** Finds mistakes before the cluster starts, which takes seconds. */
async function checkProgram(
  context: Context,
  command: ProgramCommand,
  program: string,
  options: ProgramValues,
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

async function startForProgram(
  context: Context,
  command: ProgramCommand,
  options: ProgramValues,
  hideSecrets: (text: string) => string,
  prepare?: PrepareData,
  stop = context.signal,
): Promise<ProgramCluster> {
  const reservation = new AbortController();
  const ownPorts = await reservePorts(options.serve === null ? 0 : 2, reservation.signal);
  const [port, sparePort] = ownPorts;
  const name = context.cluster!;
  const names = options.with === null ? [name] : [name, nameSecondCluster(name)];
  const buildEnv: ProgramCluster['buildEnv'] = async (cluster) => ({
    ...(await buildProgramEnv(context, cluster, options.env, names[1])),
    ...(await options.guard!.closePorts(names, ownPorts)),
    ...(port !== undefined && { PORT: String(port), REPLAB_SPARE_PORT: String(sparePort) }),
  });
  const stoppable = { ...context, signal: AbortSignal.any([context.signal, stop]) };
  const started = await startInTime(stoppable, name, {
    ...options,
    ...(prepare && {
      prepare: (main) =>
        withClusters(stoppable, names.slice(1), async (others) =>
          prepare([main, ...others], await buildEnv(main)),
        ),
    }),
  }).catch((error: unknown) => {
    reservation.abort();
    throw error;
  });
  let isReleased = false;
  const passwords = names.map((cluster) =>
    derivePassword(recordOrThrow(readRecord(clusterDir(context.root, cluster)), cluster, context.root).token),
  );
  const hide = (text: string): string => hidePasswords(text, { secrets: passwords });
  const [main, ...others] = started.map(({ kind }) => kind.engine.productTitle ?? 'built-in');
  return {
    name,
    names,
    title: [count(started[0]!.spec.nodes.length, `${main} node`), ...others].join(' with '),
    init: started[0]!.init,
    use: (work, storeIndex = 0) => withCluster({ ...context, cluster: names[storeIndex]! }, work),
    useAll: (work, signal) => withClusters({ ...context, signal }, names, work),
    buildEnv,
    findDrops: async (cluster, after) =>
      (await import('../../commands/status/lost/drops.ts')).findDrops(cluster, after),
    hidePasswords: hide,
    writePage: (file, head) =>
      writePage(context, command, names, file, head, (text) => hideSecrets(hide(text))),
    release: async () =>
      (isReleased = (await awaitAll(started.map((store) => store.release()))).some(Boolean)),
    async end() {
      reservation.abort();
      if (isReleased) for (const { client } of started) client.close();
      else await awaitAll(started.map((store) => endStarted(context, store)));
    },
  };
}

function withClusters<T>(
  context: Context,
  [cluster, ...rest]: readonly string[],
  work: (clusters: readonly ClusterConnection[]) => Promise<T>,
): Promise<T> {
  if (cluster === undefined) return work([]);
  return withCluster({ ...context, cluster }, (first) =>
    withClusters(context, rest, (others) => work([first, ...others])),
  );
}

/** The user's files and set-up can hang too. Without them, a start has its own limits. */
async function startInTime(
  context: Context,
  name: string,
  options: ProgramValues,
): Promise<readonly StartedCluster[]> {
  const { timeout } = options;
  if (timeout === null || !asksForBaseline(options)) return await startStores(context, name, options);
  const late = new AbortController();
  const error = new ReplabError('timeout', { what: 'The set-up', ...describeLimit(timeout) });
  const timer = setTimeout(() => late.abort(error), waitable(timeout));
  try {
    return await startStores(
      { ...context, signal: AbortSignal.any([context.signal, late.signal]) },
      name,
      options,
    );
  } catch (thrown) {
    throw late.signal.aborted ? error : thrown;
  } finally {
    clearTimeout(timer);
  }
}

export async function writePage(
  context: Context,
  command: ProgramCommand,
  names: readonly string[],
  file: string,
  head: Partial<PageRun>,
  hide: (text: string) => string,
): Promise<void> {
  const { writeReportFile } = await import('../../commands/shared/report-file.ts');
  context.progress('writing the page');
  const run = head.timelines === undefined ? await readRecordedRun(context, names) : emptyRun;
  await writeReportFile(command, file, [hideInJson({ ...run, ...head }, hide)], null, context.signal);
}

const emptyRun: PageRun = { title: '', verdict: null, facts: [], again: [], timelines: [], story: [] };

async function readRecordedRun(context: Context, names: readonly string[]): Promise<PageRun> {
  const { describeRecordedRun } = await import('../../commands/shared/report-page.ts');
  const recorded = await awaitAll(
    names.map((cluster) =>
      describeRecordedRun(
        { ...context, progress() {} },
        { dir: clusterDir(context.root, cluster), load: null },
      ),
    ),
  );
  const timelines = recorded.flatMap(({ run }) => run.timelines);
  // A suite resets before each test, and the page would open on the empty time before the first one.
  return { ...recorded[0]!.run, timelines: timelines.map((one) => ({ ...one, scenes: [] })) };
}
