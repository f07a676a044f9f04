import { basename, dirname, join, resolve } from 'node:path';
import { realpathSync } from 'node:fs';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { decodeUserText, tooLarge, checkJsonDepth } from '../../../cluster/user-files/read.ts';
import { checkOutput, writeOutput } from '../../../cluster/user-files/replace.ts';
import { inputLimits } from '../../../lib/input-limits.ts';
import { checkers } from '../../../verify/checkers/checkers.ts';
import { kinds } from '../../../verify/checkers/subject.ts';
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { clusterDir, manualHistory, paths } from '../../../cluster/state/state-dir.ts';
import { historyFormats, readHeader } from '../../../verify/history/read-history.ts';
import type { Value } from '../../../verify/history/value.ts';
import { closestWord } from '../../../lib/closest-word.ts';
import type { CheckReport } from '../../../verify/checkers/check-report.ts';
import { checkText } from './check-text.ts';
import { checkInThread } from '../shared/check-thread.ts';
import type { ToChecker } from '../shared/check-worker.ts';
import { defineCommand, type Context } from '../../cli/command.ts';
import { listOf } from '../../cli/completes.ts';
import { historyFile, historyWords } from '../shared/histories.ts';
import { nameInput, readInput, warnOfRepeatedField } from '../../../cluster/user-files/input.ts';
import { withCompletion, duration, flag, oneOf, optional, text, UsageError } from '../../cli/params.ts';
import { withCluster } from '../shared/with-cluster.ts';
import { readLogRecords } from '../../../cluster/client/log-records.ts';
import { findHistoryOutcomes } from '../../../modes/single-leader/lost/history-outcomes.ts';
import { readKeptOutcomes } from './kept-outcomes.ts';
import { logLine } from '../../../verify/history/logs.ts';
import { HistoryMistake } from '../../../verify/history/mistake.ts';
import { tryOr } from '../../../lib/try-or.ts';

export const verdictExits = {
  valid: exitCodes.ok,
  violated: exitCodes.violated,
  unknown: exitCodes.inconclusive,
} as const satisfies Record<CheckReport['verdict'], number>;

export const checkCommand = defineCommand({
  name: 'check',
  summary: 'check a recorded history for properties such as linearizability',
  notes: [
    "A history is the list of operations that clients ran, with their results. replab reads Jepsen's operation maps: JSON lines, a JSON array, EDN, or log lines, optionally gzipped. A claim is a property that the history should have. If a claim is violated, the report shows the few operations that contradict it. The exit code is 0 for valid, 1 for violated and 2 for not decided.",
    `Claims: ${checkers.map(({ name }) => name).join(', ')}.`,
    'The cluster keeps the history of each load under its id, such as l1, and the history of single commands (`put`, `get` and so on) under the name `manual`. To check a file called l1, write ./l1.',
    'Without --as, a load is checked for the claims that the cluster promised: they depend on --sync, --failover and --read-level, on where the clients read, on their guarantees, and on the faults during the load. Exit code 1 means that a promise was broken. Violations of other claims are reported as "allowed", with the reason.',
    'If the cluster promised nothing, as with `--versions lww`, the exit code is 0 if the load violates no claim, and 2 if it violates one.',
    'Other histories, such as `manual`, have no promises: replab checks all claims that fit the operations, and a deliberate stale read violates some of them. Specify the claims that you expect with --as. If a history is too short for a claim, the claim does not affect the exit code, unless --as lists it.',
    '`--json`: `claims[].promise` has `state` (promised, allowed, unknown) and `why`. It is null if --as lists the claims, or if nothing was promised.',
    'If `lost-writes` is violated, the report lists each lost write; `--json` has them in `claims[].lost`. While the cluster is up, `--as lost-writes` also counts the writes of the history that `replab lost` lists.',
    'Keys of different kinds, such as registers and counters, are checked separately: `claims[].keys` lists the keys that were checked together.',
    'The report counts lines that are not operations: nemesis lines, comments and other log messages (`skipped` in `--json`). A process can be a number or a name.',
    'If --budget runs out first, the verdict is "unknown".',
    'Shrinking a violation to a minimal counterexample gets about as much time as the verdict took. The report says if it stopped early: `claims[].witness.cutShort` is `late` (use --shrink), `budget`, `work` (a fixed limit), or else null.',
  ],
  args: {
    history: withCompletion(
      historyWords,
      optional(
        'HISTORY',
        'a file, `-` for standard input, `manual`, or a load ID; optional if there is only one history',
      ),
    ),
  },
  options: {
    as: withCompletion(
      listOf(...checkers.map(({ name }) => name)),
      text('CLAIM,…', 'the claims to check', claimNames),
    ),
    model: oneOf('MODEL', `the type of the keys: ${kinds.join(', ')}`, ['guess', ...kinds], 'guess'),
    initial: text('JSON', 'the initial value of every register (default null)', jsonText),
    budget: duration('the longest time to spend on each claim', 30_000),
    shrink: flag('spend the remaining budget on a smaller counterexample'),
    format: oneOf(
      'FORMAT',
      `the format of the file: ${historyFormats.join(', ')}`,
      ['guess', ...historyFormats],
      'guess',
    ),
    export: text('FILE', 'write the history for elle-cli: EDN, list-append or rw-register'),
  },
  examples: [
    { run: 'replab check l1', does: 'check the claims promised to load l1' },
    { run: 'replab check register.ndjson', does: 'check every claim that applies' },
    {
      run: 'replab check register.ndjson --as linearizable',
      does: 'check only linearizability; exit with 2 if not decided',
    },
    {
      run: 'replab check append.edn --export elle.edn',
      does: 'check a Jepsen history, and export it for elle-cli',
    },
  ],
  waitMs: ({ options }) => options.budget * checkers.length,
  async run(context, { args, options }) {
    const given = args.history === '-' ? '-' : historyFile(context, args.history);
    const file = given === '-' ? 'standard input' : given;
    if (options.export !== null) checkOutput('check', options.export, 'exported history');
    const recorded = await bytesOf(context, given);
    const initial = options.initial === null ? undefined : (JSON.parse(options.initial) as Value);
    warnOfRepeatedField(context, '--initial', options.initial ?? '', initial);
    const claims = options.as === null ? null : namesIn(options.as);
    const isById = given !== args.history;
    const owner = findOwner(context, given);
    const asksForLosses = owner !== null && claims?.includes('lost-writes') === true;
    const own = { ...context, cluster: owner };
    const present =
      isById || asksForLosses ? await askCluster(own, resolve(given), recorded, claims, isById) : null;
    const writeOutcomes =
      present?.writeOutcomes ??
      (asksForLosses
        ? readKeptOutcomes(clusterDir(context.root, owner), basename(given, '.ndjson'))
        : undefined);
    const { report, exported } = await checkInThread(
      context,
      {
        file,
        bytes: present?.bytes ?? recorded,
        writeOutcomes,
        format: options.format === 'guess' ? null : options.format,
        kind: options.model === 'guess' ? null : options.model,
        initial,
        claims,
        budgetMs: options.budget,
        shrink: options.shrink,
        exported: options.export !== null,
      },
      nameInput(given),
    );
    if (options.export !== null)
      await writeOutput('check', options.export, 'exported history', exported!, context.signal);
    const isByHand = basename(file).replace(/\.ndjson$/i, '') === manualHistory && options.as === null;
    return {
      kind: 'document',
      json: { schema: 'replab.check/1', ...report, exported: options.export },
      exit: verdictExits[report.verdict],
      text: (style, columns) => checkText(report, style, columns, isByHand),
    };
  },
});

function namesIn(given: string): readonly string[] {
  return given.split(',').map((name) => name.trim());
}

function claimNames(given: string): string {
  const names: readonly string[] = checkers.map(({ name }) => name);
  const unknown = namesIn(given).find((name) => !names.includes(name));
  if (unknown === undefined) return given;
  const meant = closestWord(unknown, names);
  throw new UsageError(
    `claims out of ${names.join(', ')}${meant === null ? '' : ` (did you mean ${meant}?)`}`,
  );
}

function jsonText(given: string): string {
  checkJsonDepth(given, '--initial', inputLimits.history);
  try {
    JSON.parse(given);
    return given;
  } catch {
    throw new UsageError('JSON such as 0, null or "\\"\\""');
  }
}

/** The first bytes show whether the file is compressed, so its name does not matter. */
async function bytesOf(context: Context, file: string): Promise<Buffer<ArrayBuffer>> {
  const bytes = await readInput(context, file, inputLimits.history);
  const packed = bytes[0] === 0x1f && bytes[1] === 0x8b;
  return (packed ? await unpack(bytes, file) : bytes) as Buffer<ArrayBuffer>;
}

async function unpack(bytes: Buffer, file: string): Promise<Buffer> {
  try {
    return await promisify(gunzip)(bytes, { maxOutputLength: inputLimits.history.bytes });
  } catch (error) {
    if (codeOf(error) === 'ERR_BUFFER_TOO_LARGE')
      throw tooLarge(`${nameInput(file)}, when decompressed,`, inputLimits.history);
    throw usageError('check', `${nameInput(file)} cannot be decompressed: ${codeOf(error)}.`);
  }
}

function codeOf(error: unknown): string {
  return (error as NodeJS.ErrnoException).code ?? 'unknown error';
}

/** The cluster that keeps this history, also if the user has named it by its path; null for any other file. */
function findOwner({ root }: Context, file: string): string | null {
  const findRealPath = (path: string): string | null => tryOr(() => realpathSync(path), null);
  const name = basename(dirname(dirname(resolve(file))));
  const realPath = findRealPath(file);
  return realPath !== null &&
    realPath === findRealPath(paths.history(join(root, name), basename(file, '.ndjson')))
    ? name
    : null;
}

/**
 * Asks the cluster what it knows now about one of its histories; null if it is not up, or has other data since a `reset`.
 * `bytes` adds the current contents of the replication logs to a history that lacks them: that of single commands never has
 * them, and that of a load lacks them if the load was killed. For an id, it throws ReplabError `load-running`, because an incomplete
 * history decides nothing.
 */
async function askCluster(
  context: Context,
  file: string,
  recorded: Buffer<ArrayBuffer>,
  claims: readonly string[] | null,
  isById: boolean,
): Promise<Pick<ToChecker, 'bytes' | 'writeOutcomes'> | null> {
  const hasLogs = recorded.includes('"process":"log"');
  // The promises to a load end with it, so its logs are enough unless the user asks for losses.
  if (hasLogs && claims?.includes('lost-writes') !== true) return null;
  const history = decodeUserText(
    hasLogs ? recorded.subarray(0, recorded.indexOf('\n') + 1) : recorded,
    file,
    { allowNul: true },
  );
  try {
    return await withCluster(context, async (cluster) => {
      const id = basename(file, '.ndjson');
      const { loads } = await cluster.request('loads', {});
      if (loads.some((load) => load.id === id))
        throw new ReplabError('load-running', { cluster: cluster.name, id });
      const logs = hasLogs || !history.endsWith('\n') ? [] : await readLogRecords(cluster);
      const isAsked = claims?.includes('lost-writes') ?? logs.length === 0;
      const writeOutcomes = isAsked ? await findHistoryOutcomes(cluster, id) : undefined;
      if (readHeader(history)?.life !== cluster.incarnation()) return null;
      if (logs.length === 0) return { bytes: recorded, writeOutcomes };
      const nodes = [...new Set(logs.map(({ node }) => node))];
      const current = id === manualHistory ? replaceNodes(history, nodes) : history;
      return {
        bytes: Buffer.from(current + logs.map((log) => `${JSON.stringify(logLine(log))}\n`).join('')),
        writeOutcomes,
      };
    });
  } catch (error) {
    if (isById && error instanceof ReplabError && error.code === 'load-running') throw error;
    // The check itself reports mistakes in the file.
    if (error instanceof ReplabError || error instanceof HistoryMistake) return null;
    throw error;
  }
}

/** The history of single commands records no changes of members, so its header may name nodes that were removed. */
function replaceNodes(history: string, nodes: readonly string[]): string {
  const end = history.indexOf('\n');
  return JSON.stringify({ ...(JSON.parse(history.slice(0, end)) as object), nodes }) + history.slice(end);
}
