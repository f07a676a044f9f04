import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ClusterRecord } from '../../../cluster/state/cluster-record.ts';
import { ReplabError, summarizeError, usageError } from '../../../cluster/control/errors/errors.ts';
import { loadExeca } from '../../../cluster/os/load-execa.ts';
import { buildEngineEnv } from '../../../cluster/servers/process/find-program.ts';
import type { Engine, Installation } from '../../../cluster/servers/kind.ts';
import { requireInstallation } from '../../../cluster/installations/require-engine.ts';
import {
  pickNodeConfig,
  type SettingTable,
  type ConfigValues,
} from '../../../cluster/servers/setting-table.ts';
import type { ClusterSpec, ServerConfig } from '../../../model/spec.ts';
import type { Context } from '../../cli/command.ts';
import type { GivenConfig } from './config-option.ts';

const plainValue = /^(?:[\w ,+-]|\.\d)*$/;

/** Adds the values of `--config` to a specification. Throws `usage` if replab or the server refuses one. */
export async function addServerConfig(
  context: Pick<Context, 'startsPrograms'>,
  engine: Engine,
  spec: ClusterSpec,
  kept: ClusterRecord | null,
  given: readonly GivenConfig[],
  chosen?: Installation,
): Promise<ClusterSpec> {
  const table = await engine.loadSettingTable?.();
  if (table === undefined || kept?.attached !== undefined) throw refuseEngine(engine);
  const config: Record<string, string> = { ...kept?.spec.config };
  for (const one of given) {
    const name = one.name.toLowerCase().replaceAll(/[-_]/g, (sign) => table.separator ?? sign);
    const prefix = one.node === null ? '' : `${one.node}:`;
    const mistake = findMistake(context, table, spec, { ...one, name });
    if (mistake !== null) throw usageError('up', `--config ${prefix}${one.name}: ${mistake}.`);
    config[prefix + name] = one.value;
  }
  refuseSharedValues(table, config);
  const installation = chosen ?? (await requireInstallation(engine, process.env))!;
  // The last stands for the nodes that `node add` makes.
  const sets = new Map(
    [...spec.nodes, 'later'].map((id) => [JSON.stringify(pickNodeConfig(config, id)), id]),
  );
  for (const node of sets.values()) {
    const refused = await findRefused(table, installation, pickNodeConfig(config, node));
    if (refused === null) continue;
    const key = `${node}:${refused.name}` in config ? `${node}:${refused.name}` : refused.name;
    throw usageError(
      'up',
      `--config ${key}: ${engine.title} ${installation.version} refuses it: ${refused.words.trim().replace(/\.$/, '')}.`,
    );
  }
  return { ...spec, config };
}

/** A server finds some mistakes only when it starts, such as a library that does not exist. */
export function blameServerConfig(error: unknown): unknown {
  if (!(error instanceof ReplabError)) return error;
  const { code, facts } = error;
  if ((code !== 'server-failed' && !('failedNode' in facts)) || 'freeKiB' in facts) return error;
  const detail = code === 'server-failed' ? summarizeError(error) : String(facts.detail);
  return usageError('up', `The cluster does not start with these values of --config. ${detail}`);
}

function refuseEngine({ name, productTitle }: Engine): ReplabError {
  return usageError(
    'up',
    productTitle === undefined
      ? `--config is for the settings of a database server, as with --engine postgres. The built-in nodes have options instead, such as --sync 1: \`replab engines ${name}\` lists them.`
      : '--config cannot change the settings of these servers.',
  );
}

function findMistake(
  { startsPrograms }: Pick<Context, 'startsPrograms'>,
  table: SettingTable,
  { nodes }: ClusterSpec,
  { node, name, value }: GivenConfig,
): string | null {
  if (node !== null && !nodes.includes(node))
    return `there is no node ${node}; the nodes are ${nodes.join(', ')}`;
  const row = table.groups.flatMap(({ rows }) => rows).find((one) => one.name === name && one.owned);
  const owner = row
    ? { why: row.why, instead: row.owned }
    : table.reserved.find(({ names }) => names.test(name));
  if (owner !== undefined)
    return `replab owns this setting (${owner.why})${typeof owner.instead === 'string' ? `. Use ${owner.instead}` : ''}`;
  if (!startsPrograms && (table.unsafeInLabs.some((names) => names.test(name)) || !plainValue.test(value)))
    return 'a lab or an answer can give only plain words and numbers, to settings that name no program and no file';
  return null;
}

function refuseSharedValues({ perNode = [] }: SettingTable, config: ServerConfig): void {
  for (const name of perNode) {
    const values = Object.entries(config).flatMap(([key, value]) =>
      key.endsWith(`:${name}`) && value ? [value] : [],
    );
    if (config[name] || new Set(values).size < values.length)
      throw usageError('up', `--config ${name}: each node needs a value of its own, as in n2:${name}=n2.`);
  }
}

/** Not every message names its setting, and one setting may need another. So it drops settings from the end. */
async function findRefused(
  table: SettingTable,
  installation: Installation,
  settings: ConfigValues,
): Promise<{ readonly name: string; readonly words: string } | null> {
  if (table.planTrial === undefined) return null;
  const execa = await loadExeca();
  // Not `mkdtempDisposable`, which fails if the current folder has been deleted.
  const dir = await mkdtemp(join(tmpdir(), 'replab-config-'));
  try {
    let refused = null;
    for (const left = Object.entries(settings); left.length > 0;) {
      const trial = table.planTrial(installation, Object.fromEntries(left), dir);
      const [program, ...args] = trial.command;
      const output = await execa(program!, args, {
        cwd: dir,
        env: buildEngineEnv(),
        extendEnv: false,
        input: trial.input ?? '',
        reject: false,
        timeout: 60_000,
      });
      const words = trial.findRefusal(output);
      if (words === undefined) break;
      refused = { name: left.pop()![0], words };
    }
    return refused;
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}
