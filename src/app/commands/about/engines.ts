import { type ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { engineNames, findEngine } from '../../../engines/engines.ts';
import type { Installation, Database, Engine } from '../../../cluster/servers/kind.ts';
import { readEnginePath } from '../../../cluster/servers/find-program.ts';
import { closestWord, didYouMean } from '../../../lib/closest-word.ts';
import type { ModeFace } from '../../../replication/mode.ts';
import { findMode, replicationModes } from '../../../replication/modes.ts';
import packageJson from '../../../../package.json' with { type: 'json' };
import { defineCommand } from '../command.ts';
import { fixed } from '../shared/completes.ts';
import { findEngineByAlias } from '../shared/engine-names.ts';
import { describeSettings, listModeSettings } from './mode-settings.ts';
import { withCompletion, optional } from '../params.ts';
import type { Style } from '../../../lib/style.ts';
import { table } from '../shared/table.ts';
import { listEngineFeatures, type EngineFeature } from './engine-features.ts';
import { describeChangedSettings, listChangedSettings, type ChangedSetting } from './server-settings.ts';

export const enginesCommand = defineCommand({
  name: 'engines',
  summary: 'list the databases that can run on the nodes, their versions, and what each can do',
  notes: [
    'replab looks for the programs on the PATH and in the usual folders of servers. If REPLAB_ENGINE_PATH is set, it looks only in the folders that this variable names. `replab help databases` says more.',
  ],
  args: {
    engine: withCompletion(
      fixed(...engineNames),
      optional('ENGINE', 'show the modes, settings and limits of this engine'),
    ),
  },
  options: {},
  examples: [
    { run: 'replab engines', does: 'list the engines for `replab up --engine`' },
    {
      run: 'replab engines etcd',
      does: 'show what one engine can do, and which settings of its server replab changes',
    },
  ],
  async run(_context, { args: { engine } }) {
    if (engine !== null && !engineNames.includes(engine)) throw noSuchEngine(engine);
    const found = await Promise.all((engine === null ? engineNames : [engine]).map(examineEngine));
    return {
      kind: 'document',
      json: { schema: 'replab.engines/1', engines: found.map(jsonOf) },
      text: (style) => (engine === null ? listEngines(found, style) : describeEngine(found[0]!, style)),
    };
  },
});

interface FoundEngine {
  readonly engine: Engine;
  readonly installation: Installation | null;
  readonly faces: readonly ModeFace[];
  readonly features: readonly EngineFeature[];
  readonly serverSettings: readonly ChangedSetting[];
}

function noSuchEngine(name: string): ReplabError {
  const meant = findEngineByAlias(name) ?? closestWord(name, engineNames);
  const message = `There is no engine ${JSON.stringify(name)}; the engines are: ${engineNames.join(', ')}.${didYouMean(meant)}`;
  return usageError('engines', message);
}

async function examineEngine(name: string): Promise<FoundEngine> {
  const engine = findEngine(name)!;
  const faces = Object.values(engine.modes).map(({ face }) => face);
  return {
    engine,
    installation: (await engine.database?.find(process.env)) ?? null,
    faces,
    features: listEngineFeatures(engine),
    serverSettings: await listChangedSettings(engine),
  };
}

function jsonOf(found: FoundEngine) {
  const { engine, installation, faces } = found;
  const { name, title, database, faultMisfits } = engine;
  return {
    name,
    title,
    installed: readVersion(found) !== null,
    version: readVersion(found),
    server: installation?.server ?? null,
    install: database && listInstallCommands(database),
    modes: faces.map((face) => ({
      name: face.name,
      summary: face.summary,
      settings: listModeSettings(face),
      presets: face.presets,
      operations: face.accepted.operations,
      lacks: findLacks(face),
      misfit: findMisfit(found, face),
    })),
    features: found.features,
    serverSettings: found.serverSettings,
    lacks: {
      modes: listMissingModes(faces),
      faults: Object.entries(faultMisfits).map(([fault, { why }]) => ({ fault, why })),
    },
  };
}

function readVersion({ engine, installation }: FoundEngine): string | null {
  return engine.database === null ? packageJson.version : (installation?.version ?? null);
}

function listInstallCommands({ packages }: Database): {
  readonly debian: string | null;
  readonly macos: string;
} {
  return {
    debian: packages.debian === undefined ? null : `apt-get install ${packages.debian}`,
    macos: `brew install ${packages.brew}`,
  };
}

function listMissingModes(faces: readonly ModeFace[]): readonly string[] {
  return replicationModes.map(({ name }) => name).filter((name) => !faces.some((face) => face.name === name));
}

/** The parts of the built-in mode that an engine does not have. */
function findLacks(face: ModeFace) {
  const builtIn = findMode(face.name)!;
  return {
    settings: builtIn.options
      .map(({ name }) => name)
      .filter((name) => !face.options.some((own) => own.name === name)),
    operations: builtIn.accepted.operations.filter((kind) => !face.accepted.operations.includes(kind)),
    shards: builtIn.hasShards && !face.hasShards,
  };
}

/** Why the installed version cannot run the mode with its default settings; null if it can, or is not installed. */
function findMisfit({ engine, installation }: FoundEngine, face: ModeFace): string | null {
  const mode = Object.values(engine.modes).find((one) => one.face === face);
  const defaults = Object.fromEntries(face.options.map(({ name, fallback }) => [name, fallback]));
  return installation === null ? null : (mode?.findMisfit?.(installation, defaults) ?? null);
}

function listEngines(all: readonly FoundEngine[], style: Style): string {
  const rows = all.map((found) => [
    found.engine.name,
    readVersion(found) ?? { text: describeAbsence(process.env), paint: 'caution' as const },
    found.faces.map(({ name }) => name).join(', '),
  ]);
  const missing = all.flatMap(({ engine: { database }, installation }) =>
    database !== null && installation === null ? [adviseInstall(database, process.env)] : [],
  );
  return [table(['ENGINE', 'VERSION', 'MODES'], rows, style), ...missing].join('\n');
}

/** With REPLAB_ENGINE_PATH, an engine may be installed in a folder where replab does not look. */
export function describeAbsence(env: NodeJS.ProcessEnv): string {
  return readEnginePath(env) === null ? 'not installed' : 'not in REPLAB_ENGINE_PATH';
}

export function adviseInstall(engine: Database, env: NodeJS.ProcessEnv): string {
  const only = readEnginePath(env);
  const { debian, macos } = listInstallCommands(engine);
  const ways = `with \`${debian}\` on Debian and Ubuntu, or \`${macos}\` on macOS`;
  if (only === null) return `Install ${engine.title} ${ways}.`;
  return `Add the folder of ${engine.title} to REPLAB_ENGINE_PATH, which is ${only}, or unset the variable. If the machine lacks it, install it ${ways}.`;
}

function describeEngine(found: FoundEngine, style: Style): string {
  const { engine, faces, features, serverSettings } = found;
  const modes = faces.map((face) => describeMode(face, findMisfit(found, face), style));
  const listFeatures = (wanted: boolean): readonly string[] =>
    features.filter(({ has }) => has === wanted).map(({ name, detail }) => `  ${name}: ${detail}`);
  const offers = [style.bold('For your own program'), ...listFeatures(true)];
  const limits = [
    style.bold('Not possible'),
    ...listMissingModes(faces).map((name) => `  --mode ${name}`),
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

function describeInstallation({ engine: { title, database }, installation }: FoundEngine): string {
  if (database === null) return 'The built-in engine needs no installation, and has every fault.';
  return installation === null
    ? `${title} is ${describeAbsence(process.env)}. ${adviseInstall(database, process.env)}`
    : `${title} ${installation.version} is installed: ${installation.server}`;
}

/** Only replab's own commands send these operations, so their names say nothing to a user. */
const internalOperations: readonly string[] = ['copies', 'scan-versions'];

function describeMode(face: ModeFace, misfit: string | null, style: Style): string {
  const { settings, operations, shards } = findLacks(face);
  const missing = operations.filter((kind) => !internalOperations.includes(kind));
  const lacks = [...(shards ? ['--shards'] : []), ...settings.map((name) => `--${name}`), ...missing];
  return [
    `${style.bold(face.name)}: ${face.summary}`,
    ...(misfit === null ? [] : [`  ${style.caution(misfit)}`]),
    ...describeSettings(face),
    `  operations: ${face.accepted.operations.join(', ')}`,
    ...(lacks.length === 0 ? [] : [`  only on the built-in nodes: ${lacks.join(', ')}`]),
  ].join('\n');
}
