import { engineNames, nameDefaultMode } from '../../../engines/engines.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { findEngineOf, secondStoreWords } from '../../../engines/engine-names.ts';
import { closestWord } from '../../../lib/closest-word.ts';
import { readSettings } from '../../../replication/single-leader/settings.ts';
import type { DrillOptions, ScenarioSelection } from '../drill/options.ts';
import { defaultWithinMs, drillScenarios, listChecked, scenarioNames } from '../drill/scenarios.ts';
import { defineCommand, type Option } from '../../cli/command.ts';
import {
  flag,
  lasting,
  parsedOption,
  repeated,
  span,
  text,
  UsageError,
  verbatim,
  withCompletion,
} from '../../cli/params.ts';
import { files, fixed } from '../../cli/completes.ts';
import { pickModeOptions, withModeFlags } from '../../commands/shared/mode-options.ts';
import { chooseNodeCount, seriesNodesOption, seriesOptions } from './series-options.ts';
import { serveOptions, shellOption } from './serve-options.ts';
import { defineCheckOption, isNamed, type CheckValues } from '../../commands/clusters/check-option.ts';
import { splitStore } from '../stores/store-names.ts';
import { offerEngines, startOptions, type StartValues } from '../../commands/clusters/up-options.ts';

const mode = 'single-leader';
const longestOutageMs = 3_600_000;
const drilledEngines = engineNames.filter((name) => mode in findEngineOf(name).modes);
// Each scenario sets the behaviour of the addresses itself, and the page of a drill needs no recording.
const fixedValues = { address: null, 'replica-address': null, recording: 'off' } as const;
const { address: _, 'replica-address': __, recording: ___, ...clusterOptions } = startOptions;

/** They describe clusters, of which `--upstream` has none. */
const replacedByUpstream = [
  ...Object.keys(withModeFlags(clusterOptions, mode)),
  'with',
  'jobs',
  'leave-up',
].filter((name) => !['env', 'check', 'file'].includes(name));

const onlyOption: Option<readonly ScenarioSelection[]> = {
  placeholder: 'SCENARIO',
  summary: `try only these: ${scenarioNames.join(', ')}; redis:crash names a store`,
  fallback: null,
  completes: { ...fixed(...scenarioNames, ...secondStoreWords), separators: ',' },
  repeats: true,
  parse: (given) => given?.split(',').map((item) => parseSelection(item.trim(), given)) ?? [],
};

export const drillCommand = defineCommand({
  name: 'drill',
  summary: 'check that your server recovers from common database failovers',
  notes: [
    'For each scenario, replab starts your server, breaks the database, and runs the probe repeatedly. The usual results are: recovered, crashed, hangs, or never recovered.',
    'The probe is one request that makes the server write. It has to fail if that write fails, and must have no timeout, unless it waits for a queue worker. Each probe gets a new number in REPLAB_PROBE, and a UUID in REPLAB_PROBE_ID. The server and the probe get PORT and the environment variables of `replab run`.',
    '--upstream takes a URL or HOST:PORT on this machine, or the name of a variable that has it; `none` overrides replab.yaml. It works with any database, but that never fails over: see `replab help drill-upstream`.',
    '--count adds the scenario lose-reply. --sync adds lost-writes, except on Redis.',
    'Exit 0: the server recovered each time. Exit 1: it did not, it ended in a busy loop, it lost writes in spite of --sync, --verify, --count or a --check failed, or a request failed in `loading`. Exit 2: not decided, for example because the probe proves nothing. `replab help drill-recipes` has the settings with which common libraries pass, and `replab help drills-reference` all rules.',
  ],
  args: {
    command: withCompletion(
      files,
      verbatim(
        'PROBE',
        'a command that makes your server write once, after --; the default is `probe:` in replab.yaml',
        false,
      ),
    ),
  },
  takesModeOptions: mode,
  readsOptionsFile: true,
  options: withModeFlags(
    {
      ...serveOptions,
      upstream: {
        ...parsedOption(
          'URL',
          'start no cluster, and break the connections to your own database; the probes write to it',
          (given) => (given === 'none' ? null : given),
        ),
        replaces: replacedByUpstream,
        repeatAdvice:
          'A drill breaks the connections to one server, and your program reaches any other around the proxy.',
      },
      within: span('the recovery deadline, from when the database is back', defaultWithinMs),
      only: onlyOption,
      all: flag(`also try ${scenarioNames.filter((name) => drillScenarios[name].isOptIn).join(', ')}`),
      outage: lasting(
        'keep the database unavailable for at least this long, so that periodic jobs meet the fault',
      ),
      restart: flag(
        'start the server again if it exits during a fault, as systemd or Kubernetes would, and count that',
      ),
      verify: {
        ...shellOption(
          'shell command that checks your data before each fault and after each recovery; exit code 0 passes; a drill ignores this key in replab.yaml',
        ),
        isCommandLineOnly: true,
      },
      count: shellOption(
        'shell command that prints a number which each probe raises, such as a count of rows; it adds the scenario lose-reply, which finds a retry that writes twice',
      ),
      ...seriesOptions,
      'leave-up': {
        ...flag(
          'stop at the first failure, and keep that cluster running; a drill ignores this key in replab.yaml',
        ),
        isCommandLineOnly: true,
      },
      report: repeated(
        withCompletion(files, text('FILE', 'write an HTML report with a timeline of the probes')),
      ),
      timeout: lasting(
        'timeout for the setup, each startup of the server, --verify and --count (default: 60s, and none for the setup)',
      ),
      ...clusterOptions,
      engine: offerEngines(drilledEngines),
      nodes: seriesNodesOption,
      check: defineCheckOption('drill'),
    },
    mode,
  ),
  mainOptions: ['engine', 'upstream', 'with', 'init', 'setup', 'serve', 'only', 'all', 'within'],
  examples: [
    {
      run: `replab drill --engine postgres --serve 'npm start' -- sh -c 'curl -fsS -d item=book 127.0.0.1:$PORT/orders'`,
      does: 'try the default scenarios on a server that takes orders',
    },
    { run: 'replab drill', does: 'take the server and the probe from replab.yaml: see `replab init`' },
    {
      run: `replab drill --count 'psql -Atc "select count(*) from orders"'`,
      does: 'also lose the reply to each query, and check that no retry writes twice',
    },
    {
      run: 'replab drill --upstream 127.0.0.1:1433 --env DB_PORT=port',
      does: 'break the connections to a database that you run yourself',
    },
    { run: 'replab drill --only crash,vanish --jobs 2', does: 'try two scenarios, in parallel' },
    {
      run: 'replab drill --only stale-dns --leave-up',
      does: 'repeat one scenario, and keep the cluster if it fails',
    },
    {
      run: 'replab drill --sync 1 --nodes 3',
      does: 'also demand that a failover loses no write of a passed probe',
    },
    {
      run: "replab drill --only lost-writes --verify './check-orders'",
      does: 'check your own rule after a failover that loses acknowledged writes',
    },
  ],
  endless: () => true,
  removesCluster: () => true,
  unwindMs: 8000,
  async run(context, { args: { command }, options }) {
    const { serve, report, upstream } = options;
    if (serve === null)
      throw usageError(
        'drill',
        explainMissingServer(command.length > 0 || context.fileCommand !== undefined),
      );
    if (options.within === 0)
      throw usageError('drill', '--within has to be more than 0, because each probe takes time.');
    if ((options.outage ?? 0) > longestOutageMs) throw usageError('drill', '--outage can be at most 1h.');
    // An option on the command line overrides the other one in replab.yaml.
    const isTyped = (name: string): boolean => (context.typed?.options[name]?.length ?? 0) > 0;
    const selections = isTyped('only') ? options.only : dropSweepTraps(options);
    if (selections.length < options.only.length)
      context.warn(
        'Without `count`, the `only: lose-reply` of the options file is for a sweep. For the scenario, add `count`.',
      );
    if (
      options.all &&
      selections.some(({ scenario }) => scenario !== null) &&
      isTyped('all') === isTyped('only')
    )
      throw usageError('drill', '--all and --only exclude each other.');
    const only = chooseScenarios({ ...options, only: selections }, context.typed?.options ?? {});
    // The `count` of replab.yaml also has to suit the drills without that scenario.
    const losesReplies =
      only.length === 0 || only.some(({ scenario }) => (scenario ?? 'lose-reply') === 'lose-reply');
    if (isTyped('count') && !losesReplies)
      throw usageError('drill', '--count judges only the scenario lose-reply. Add `--only lose-reply`.');
    const misnamed = report.find((file) => !/\.html?$/i.test(file));
    if (misnamed !== undefined)
      throw usageError(
        'drill',
        `The HTML report of a drill needs a name that ends in .html, unlike ${misnamed}.`,
      );
    const values = { ...options, ...fixedValues, serve, only };
    const { runDrill } = await import('../drill/run-drill.ts');
    if (upstream !== null) {
      const typed = replacedByUpstream.find(isTyped);
      if (typed !== undefined)
        throw usageError(
          'drill',
          `--upstream starts no cluster, so it does not work with --${typed}.${isTyped('upstream') ? '' : ' For a cluster, add `--upstream none`.'}`,
        );
      const { readUpstreamProgram } = await import('../drill/upstream-stores.ts');
      const { program, check } = await readUpstreamProgram(context, command, { ...values, upstream });
      return runDrill(context, program, { ...values, check, promisesNoLoss: false });
    }

    const start = shapeCluster(values);
    const { readProgram } = await import('../program/tested-program.ts');
    const program = await readProgram(context, 'drill', command, start);
    return runDrill(context, program, { ...start, promisesNoLoss: promisesNoLoss(start) });
  },
});

function explainMissingServer(hasProbe: boolean): string {
  const need =
    "A drill tests a server or a worker that keeps its connections. Start yours with `--serve 'COMMAND'`, or with `serve:` in replab.yaml.";
  return hasProbe
    ? `${need} For a batch job, use \`replab sweep\`. If replab does not run its database, serve a small wrapper that runs the job for each request.`
    : `${need} It also needs a probe: one request that makes the server write, after -- or as \`probe:\`. To try a drill first, run \`replab init --example orders\`.`;
}

/** A sweep reads the same replab.yaml, and has a trap `lose-reply` too. So `only: lose-reply` means the scenario only beside `count`. */
function dropSweepTraps({ only, count }: Pick<DrillOptions, 'only' | 'count'>): readonly ScenarioSelection[] {
  return count === null ? only.filter(({ scenario }) => scenario !== 'lose-reply') : only;
}

/** A named check runs its scenario also beside `only`. But a typed --only overrides the checks of replab.yaml, or it could not repeat one scenario. */
function chooseScenarios(
  options: Pick<DrillOptions, 'only'> & CheckValues & { readonly upstream: string | null },
  { all = [], only = [], check = [] }: Readonly<Record<string, readonly string[]>>,
): readonly ScenarioSelection[] {
  const chosen = options.only.filter(({ scenario }) => all.length === 0 || scenario === null);
  const named = new Set(chosen.flatMap(({ scenario }) => scenario ?? []));
  if (named.size === 0 || options.upstream !== null) return chosen;

  const checked = listChecked(
    (name) => isNamed(options, name) && (only.length === 0 || check.includes(name)),
  );
  const added = checked.filter((scenario) => !named.has(scenario));
  return [...chosen, ...added.map((scenario) => ({ store: null, scenario }))];
}

/** `list` is the whole value of `--only`, so that a suggestion keeps its other items. */
function parseSelection(item: string, list: string): ScenarioSelection {
  const { store, rest } = splitStore(item);
  const scenario = scenarioNames.find((name) => name === rest) ?? null;
  if (scenario !== null || (store !== null && rest === '')) return { store, scenario };

  const expected = `one or more of ${scenarioNames.join(', ')}`;
  const closest = closestWord(rest, scenarioNames);
  if (closest === null) throw new UsageError(expected);
  const meant = list.split(',').map((one) => (one.trim() === item ? item.replace(rest, closest) : one));
  throw new UsageError(expected, [], meant.join(','));
}

/** See `DrillOptions.promisesNoLoss`. */
function promisesNoLoss(options: StartValues): boolean {
  const engine = findEngineOf(options.engine);
  // On Redis, only the clients that send WAIT wait for a follower.
  if (engine.name === 'redis') return false;

  const preset = engine.modes[mode]!.descriptor.presets.find(({ name }) => name === options.preset);
  const { sync = 'none' } = { ...preset?.settings, ...pickModeOptions(options) };
  return readSettings({ sync }).sync.kind !== 'none';
}

function shapeCluster<T extends StartValues>(options: T): T {
  const { shards, nodes } = options;
  const engine = findEngineOf(options.engine);
  if ((options.mode ?? nameDefaultMode(engine)) !== mode) {
    const cause = options.mode === null ? `--engine ${engine.name}` : `--mode ${options.mode}`;
    throw usageError('drill', `A drill needs a single leader, so it does not work with ${cause}.`);
  }
  if ((shards ?? 1) > 1)
    throw usageError('drill', 'A drill needs a single leader, so it does not work with --shards.');
  if (nodes === 1)
    throw usageError('drill', 'A failover needs a second node, so --nodes has to be at least 2.');
  const failover = engine.modes[mode]?.descriptor.options.find(({ name }) => name === 'failover');
  // An election needs a third node.
  return {
    ...options,
    engine: options.engine ?? engine.name,
    nodes: failover?.fallback === 'manual' ? chooseNodeCount(options) : nodes,
  };
}
