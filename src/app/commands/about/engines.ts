import { usageError } from '../../../cluster/control/errors/errors.ts';
import { adviseInstall, nameServer } from '../../../cluster/control/errors/install-errors.ts';
import type { EngineDescriptor } from '../../../engines/engine-descriptor.ts';
import { engineNames, engines } from '../../../engines/engines.ts';
import type { Installation, Database, Engine } from '../../../cluster/servers/kind.ts';
import { isInDownload, listDownloads } from '../../../cluster/installations/downloads.ts';
import { readEnginePath } from '../../../cluster/servers/process/find-program.ts';
import { chooseInstallation, findInstallations } from '../../../cluster/installations/find.ts';
import { hasDownload, listInstallFacts } from '../../../cluster/installations/require-engine.ts';
import {
  findProduct,
  formatChoice,
  nameInstallation,
  readChoice,
  type ServerChoice,
} from '../../../cluster/servers/server-choice.ts';
import { engineWords, findEngineByAlias, findEngineOf } from '../../../engines/engine-names.ts';
import { closestWord, didYouMean } from '../../../lib/closest-word.ts';
import type { ModeDescriptor } from '../../../replication/mode.ts';
import { findMode, replicationModes } from '../../../replication/modes.ts';
import packageJson from '../../../../package.json' with { type: 'json' };
import { defineCommand, type Context, type DocumentResult } from '../../cli/command.ts';
import { fixed, wordFrom, type Candidate } from '../../cli/completes.ts';
import { findModeMisfit, listDownloadWords, parseEngineWord } from '../shared/engine-option.ts';
import { describeSettings, listModeSettings } from './mode-settings.ts';
import { withCompletion, optional, UsageError } from '../../cli/params.ts';
import type { Style } from '../../../lib/style.ts';
import { table } from '../../text/table.ts';
import { listEngineFeatures, type EngineFeature } from './engine-features.ts';
import { describeChangedSettings, listChangedSettings, type ChangedSetting } from './server-settings.ts';

const actions: readonly string[] = ['install', 'remove'];

export const enginesCommand = defineCommand({
  name: 'engines',
  summary: 'list the database engines and their features, or install one',
  notes: [
    'replab looks for server binaries on the PATH, in the usual install directories, and last in its cache. If REPLAB_ENGINE_PATH is set, it looks only in the directories listed there. `--engine postgres@18` chooses the newest installed version that matches.',
    "`install` downloads conda-forge's build of a server into replab's cache, and needs no root. It uses micromamba, mamba or conda from the PATH. Without a version, it installs the newest. `remove` deletes a downloaded server, unless a cluster (running, or stopped with `down --keep`) uses it. See `replab help databases`.",
  ],
  args: {
    engine: withCompletion(
      fixed(...engineWords, ...actions),
      optional(
        'ENGINE|ACTION',
        'an engine whose modes, settings and limits to show; or `install` or `remove`',
      ),
    ),
    server: withCompletion(
      wordFrom((_known, before) => listServerWords(before)),
      optional('NAME[@VERSION]', 'the server to install or remove'),
    ),
  },
  options: {},
  examples: [
    {
      run: 'replab engines',
      does: 'list the engines for `replab up --engine`, and their installed versions',
    },
    {
      run: 'replab engines etcd',
      does: "show etcd's features, and the server settings that replab changes",
    },
    { run: 'replab engines install postgres@18', does: 'download a server for `--engine postgres@18`' },
    { run: 'replab engines remove postgres@18', does: 'delete the downloaded server' },
  ],
  // A download takes as long as it needs, and a removal waits for it.
  waitMs: ({ args }) => (args.server === null ? 0 : Infinity),
  unwindMs: 5000,
  async run(context, { args: { engine, server } }) {
    if (engine !== null && actions.includes(engine)) return await changeServer(context, engine, server);
    const choice = engine === null ? null : requireChoice(engine, actions);
    if (server !== null)
      throw usageError(
        'engines',
        `\`engines\` shows one engine or all, so ${JSON.stringify(server)} is a word too many.`,
      );
    const found = await Promise.all(
      (engine === null ? engines : [findEngineOf(engine)]).map((one) => examineEngine(one, choice)),
    );
    return {
      kind: 'document',
      json: { schema: 'replab.engines/1', engines: found.map(jsonOf) },
      text: (style) => (engine === null ? listEngines(found, style) : describeEngine(found[0]!, style)),
    };
  },
});

function listServerWords(before: readonly string[]): readonly Candidate[] {
  if (before.includes('remove')) return listDownloadWords(engineWords);
  const canInstall = (word: string): boolean => {
    const { database } = findEngineOf(word);
    return database !== null && hasDownload(findProduct(database, word).packages, process.env);
  };
  return before.some((word) => engineWords.includes(word))
    ? []
    : engineWords.filter(canInstall).map((word) => ({ word }));
}

async function changeServer(context: Context, action: string, word: string | null): Promise<DocumentResult> {
  if (!context.startsPrograms) throw usageError('engines', `A lab or an answer cannot ${action} a server.`);
  if (word === null)
    throw usageError('engines', `\`engines ${action}\` needs a server, such as postgres@18.`);
  const choice = requireChoice(word);
  const { database } = findEngineOf(word);
  if (database === null)
    throw usageError('engines', `The engine ${word} is a part of replab, so there is nothing to ${action}.`);
  const { installServer, removeServer } = await import('./change-engines.ts');
  return await (action === 'install' ? installServer : removeServer)(context, database, choice);
}

/** `others`: more words that the user may have meant. */
function requireChoice(word: string, others: readonly string[] = []): ServerChoice {
  const { product, version } = readChoice(word);
  if (!engineWords.includes(product)) {
    const meant = findEngineByAlias(product) ?? closestWord(product, [...engineWords, ...others]);
    const message = `There is no engine ${JSON.stringify(product)}; the engines are: ${engineNames.join(', ')}.${didYouMean(meant && formatChoice({ product: meant, version }))}`;
    throw usageError('engines', message);
  }
  try {
    return readChoice(parseEngineWord(word));
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    throw usageError('engines', `The engine is ${JSON.stringify(word)}; expected ${error.message}.`);
  }
}

interface FoundEngine {
  readonly engine: Engine;
  readonly choice: ServerChoice;
  /** The one that `choice` leads to. */
  readonly installation: Installation | null;
  /** The default comes first. */
  readonly installations: readonly Installation[];
  readonly descriptors: readonly ModeDescriptor[];
  readonly features: readonly EngineFeature[];
  readonly serverSettings: readonly ChangedSetting[];
}

async function examineEngine(engine: EngineDescriptor, asked: ServerChoice | null): Promise<FoundEngine> {
  const { name, database, modes } = engine;
  const choice = asked ?? readChoice(name);
  return {
    engine,
    choice,
    installation: database && (await chooseInstallation(database, process.env, choice)),
    installations: database === null ? [] : await findInstallations(database, process.env),
    descriptors: Object.values(modes).map(({ descriptor }) => descriptor),
    features: listEngineFeatures(engine),
    serverSettings: await listChangedSettings(engine),
  };
}

interface ListedInstallation extends ServerChoice {
  readonly server: string;
  /** It runs if `--engine` names no version. */
  readonly default: boolean;
  /** `engines install` has installed it. */
  readonly downloaded: boolean;
}

function listInstallations({ engine, installations }: FoundEngine): readonly ListedInstallation[] {
  const downloads = listDownloads(null, process.env);
  return installations.map((one, at) => ({
    ...nameInstallation(engine.database!, one),
    server: one.server,
    default: at === 0,
    downloaded: downloads.some((download) => isInDownload(one.server, download)),
  }));
}

function jsonOf(found: FoundEngine) {
  const { engine, installation, descriptors } = found;
  const { name, title, database, faultMisfits } = engine;
  return {
    name,
    title,
    installed: readVersion(found) !== null,
    version: readVersion(found),
    server: installation?.server ?? null,
    installations: listInstallations(found),
    install: database && listInstallCommands(database),
    modes: descriptors.map((descriptor) => ({
      name: descriptor.name,
      summary: descriptor.summary,
      settings: listModeSettings(descriptor),
      presets: descriptor.presets,
      operations: descriptor.accepted.operations,
      lacks: findLacks(descriptor),
      misfit: findMisfit(found, descriptor),
    })),
    features: found.features,
    serverSettings: found.serverSettings,
    lacks: {
      modes: listMissingModes(descriptors),
      faults: Object.entries(faultMisfits).map(([fault, { why }]) => ({ fault, why })),
    },
  };
}

function readVersion({ engine, installation }: FoundEngine): string | null {
  return engine.database === null ? packageJson.version : (installation?.version ?? null);
}

function listInstallCommands({ name, packages }: Database): {
  readonly replab: string | null;
  readonly debian: string;
  readonly macos: string;
} {
  const download = hasDownload(packages, process.env) ? `replab engines install ${name}` : null;
  return {
    replab: download,
    debian: packages.debian === undefined ? (download ?? '') : `apt-get install ${packages.debian}`,
    macos: `brew install ${packages.brew}`,
  };
}

function listMissingModes(descriptors: readonly ModeDescriptor[]): readonly string[] {
  return replicationModes
    .map(({ name }) => name)
    .filter((name) => !descriptors.some((descriptor) => descriptor.name === name));
}

/** The parts of the built-in mode that an engine does not have. */
function findLacks(descriptor: ModeDescriptor) {
  const builtIn = findMode(descriptor.name)!;
  return {
    settings: builtIn.options
      .map(({ name }) => name)
      .filter((name) => !descriptor.options.some((own) => own.name === name)),
    operations: builtIn.accepted.operations.filter((kind) => !descriptor.accepted.operations.includes(kind)),
    shards: builtIn.hasShards && !descriptor.hasShards,
  };
}

/** Why the installed version cannot run the mode with its default settings; null if it can, or is not installed. */
function findMisfit({ engine, installation }: FoundEngine, descriptor: ModeDescriptor): string | null {
  const mode = Object.values(engine.modes).find((one) => one.descriptor === descriptor);
  return installation === null || mode === undefined ? null : findModeMisfit(mode, installation);
}

const ownNodes = "Nodes can also run a program of your own: `replab up --program 'python3 node.py'`.";

function listEngines(all: readonly FoundEngine[], style: Style): string {
  const rows = all.flatMap((found) => [
    [
      found.engine.name,
      readVersion(found) ?? { text: describeAbsence(process.env), paint: 'caution' as const },
      found.descriptors.map(({ name }) => name).join(', '),
    ],
    ...listInstallations(found)
      .filter((one) => !one.default || one.product !== found.engine.name)
      .map((one) => [`  ${formatChoice(one)}`, one.version!, '']),
  ]);
  const missing = all.flatMap(({ engine: { database }, installation, choice }) =>
    database !== null && installation === null
      ? [adviseInstall(listInstallFacts(database, choice, process.env))]
      : [],
  );
  return [table(['ENGINE', 'VERSION', 'MODES'], rows, style), ...missing, ownNodes].join('\n');
}

/** With REPLAB_ENGINE_PATH, an engine may be installed in a folder where replab does not look. */
export function describeAbsence(env: NodeJS.ProcessEnv): string {
  return readEnginePath(env) === null ? 'not installed' : 'not in REPLAB_ENGINE_PATH';
}

function describeEngine(found: FoundEngine, style: Style): string {
  const { engine, descriptors, features, serverSettings } = found;
  const modes = descriptors.map((descriptor) =>
    describeMode(descriptor, findMisfit(found, descriptor), style),
  );
  const listFeatures = (wanted: boolean): readonly string[] =>
    features.filter(({ has }) => has === wanted).map(({ name, detail }) => `  ${name}: ${detail}`);
  const offers = [style.bold('For your own program'), ...listFeatures(true)];
  const limits = [
    style.bold('Not possible'),
    ...listMissingModes(descriptors).map((name) => `  --mode ${name}`),
    ...listFeatures(false),
    ...Object.entries(engine.faultMisfits).map(([fault, { why }]) => `  ${fault}: ${why}`),
  ];
  return [
    describeInstallation(found),
    ...modes,
    ...describeChangedSettings(serverSettings, style),
    offers.join('\n'),
    limits.join('\n'),
  ].join('\n\n');
}

function describeInstallation({ engine, choice, installation, installations }: FoundEngine): string {
  const { database } = engine;
  if (database === null) return 'The built-in engine needs no installation, and has every fault.';
  const facts = listInstallFacts(database, choice, process.env);
  const others = installations.filter(({ server }) => server !== installation?.server);
  return [
    installation === null
      ? `${nameServer(facts)} is ${describeAbsence(process.env)}. ${adviseInstall(facts)}`
      : `${findProduct(database, installation.variant).title} ${installation.version} is installed: ${installation.server}`,
    ...others.map((one) => `  also ${formatChoice(nameInstallation(database, one))}: ${one.server}`),
  ].join('\n');
}

/** Only replab's own commands send these operations, so their names say nothing to a user. */
const internalOperations: readonly string[] = ['copies', 'scan-versions'];

function describeMode(descriptor: ModeDescriptor, misfit: string | null, style: Style): string {
  const { settings, operations, shards } = findLacks(descriptor);
  const missing = operations.filter((kind) => !internalOperations.includes(kind));
  const lacks = [...(shards ? ['--shards'] : []), ...settings.map((name) => `--${name}`), ...missing];
  return [
    `${style.bold(descriptor.name)}: ${descriptor.summary}`,
    ...(misfit === null ? [] : [`  ${style.caution(misfit)}`]),
    ...describeSettings(descriptor),
    `  operations: ${descriptor.accepted.operations.join(', ')}`,
    ...(lacks.length === 0 ? [] : [`  only on the built-in nodes: ${lacks.join(', ')}`]),
  ].join('\n');
}
