/** `drill --upstream` starts no cluster. It gives the program the address of a proxy before a server of the user. */
import { tmpdir } from 'node:os';
import { isNamed, type CheckValues } from '../../commands/clusters/check-option.ts';
import { createProgramHider } from '../program/secrets.ts';
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import type { Variables } from '../../../cluster/servers/client-variables.ts';
import { reservePorts } from '../../../cluster/servers/process/reserve-ports.ts';
import type { EngineDescriptor } from '../../../engines/engine-descriptor.ts';
import { engines } from '../../../engines/engines.ts';
import { capitalize } from '../../../lib/text.ts';
import {
  checkCommand,
  nameNewCluster,
  type TestedProgram,
  type ProgramOptions,
} from '../program/tested-program.ts';
import { DrilledUpstream, isAccepting, type UpstreamServer } from './drilled-upstream.ts';
import { upstreamStore, type DrillStores, type JobStores, type DrilledProgram } from './job-stores.ts';
import { drillScenarios, listChecked } from './scenarios.ts';
import { readUpstream, type UpstreamAddress } from './upstream-address.ts';
import { isSchemeOf } from '../../commands/shared/project/connection-strings.ts';
import { addParameters, parseNamedUrl, type NamedUrl } from '../../commands/clusters/env-option.ts';
import { guardDatabase } from '../../commands/clusters/guard-database.ts';
import type { Context } from '../../cli/command.ts';
import { writePage } from '../stores/write-page.ts';

/** As `readProgram`. `check` replaces the values of `--check`, because some checks need a cluster. */
export async function readUpstreamProgram(
  context: Context,
  typed: readonly string[],
  options: ProgramOptions & { readonly upstream: string },
): Promise<{ readonly program: DrilledProgram } & CheckValues> {
  const upstream = readUpstream(options.upstream, process.env);
  const named = listNamedUrls(upstream, options);
  requireOneServer(options, named);
  const check = dropClusterChecks(context, options);
  const { command, argv } = await checkCommand(context, 'drill', typed, options);

  // No cluster has this name, so the checks that look for one find none.
  const clusterName = nameNewCluster('drill');
  const engine = findEngineOfScheme(upstream)?.name ?? null;
  const guard = guardDatabase(
    context,
    clusterName,
    { ...options, engine, env: named, port: upstream.port },
    argv,
  );
  const hideSecrets = createProgramHider(context, command, options);
  return {
    program: { command, argv, stores: [upstreamStore], clusterName, hideSecrets, guard, upstream },
    check,
  };
}

/** The values of `--env`, after the variable that `--upstream` names, if it names one. */
function listNamedUrls({ variable }: UpstreamAddress, { env }: ProgramOptions): readonly NamedUrl[] {
  return variable === null ? env : [{ ...parseNamedUrl('URL'), name: variable }, ...env];
}

function requireOneServer({ only = [] }: ProgramOptions, named: readonly NamedUrl[]): void {
  const stray = only.find(({ store }) => store !== null);
  if (stray !== undefined)
    throw usageError('drill', `--only names the store ${stray.store}, but --upstream has only one server.`);

  // Reads go to the one server too, so `replicas` is the only keyword of `replab url` that needs no cluster.
  const needsCluster = ({ node, options }: NamedUrl): boolean =>
    node !== null || Object.keys(options).some((option) => option !== 'replicas');
  const name = named.find(needsCluster)?.name;
  if (name !== undefined)
    throw usageError(
      'drill',
      `--env ${name} asks for a node or a format that only a cluster of replab has. Give --upstream the address in the form that your program reads, and pass \`--env ${name}\`.`,
    );
}

/** Refuses a typed check that needs a cluster. Turns off those of replab.yaml, which also serves drills on a cluster. */
function dropClusterChecks(context: Context, options: ProgramOptions): CheckValues['check'] {
  const checks = listChecked((name) => isNamed(options, name)).map((name) => drillScenarios[name].check!);
  for (const check of checks) {
    const reason = `the check ${check} needs a cluster, and --upstream breaks only connections`;
    if (context.typed?.options['check']?.includes(check) === true)
      throw usageError('drill', `${capitalize(reason)}.`);
    context.warn(`This drill ignores a part of ${context.optionsFile}: ${reason}.`);
  }
  return [...options.check, ...checks.map((check) => `no-${check}` as const)];
}

function findEngineOfScheme({ scheme }: UpstreamAddress): EngineDescriptor | undefined {
  return engines.find((engine) => engine.database !== null && isSchemeOf(scheme ?? '', engine));
}

export async function openUpstream(
  context: Context,
  { clusterName, guard }: TestedProgram,
  address: UpstreamAddress,
  options: ProgramOptions,
): Promise<DrillStores> {
  const server = await findServer(address);
  context.warn(
    `The probes write to your database at ${address.label}, and replab undoes none of their writes.`,
  );
  if (address.notice !== null) context.announce(address.notice);

  const reservation = new AbortController();
  const [port, sparePort] = await reservePorts(2, reservation.signal);
  let upstream: DrilledUpstream | undefined;
  const stores: JobStores = {
    dir: tmpdir(),
    reset: null,
    async prepare({ scenario }, canDropPackets) {
      await upstream?.close();
      upstream = await DrilledUpstream.start(server, drillScenarios[scenario].addresses, canDropPackets);
      return { database: upstream, cluster: null, otherStore: undefined };
    },
    buildEnv: async () => ({
      ...buildUpstreamEnv(address, upstream!.port, listNamedUrls(address, options)),
      ...(await guard.closePorts([], [upstream!.port, port!, sparePort!])),
      PORT: String(port),
      REPLAB_SPARE_PORT: String(sparePort),
    }),
    liftGate: () => upstream!.setGate(null),
    listDoubts: () => [],
  };

  return {
    name: clusterName,
    names: [],
    title: `a proxy to ${address.label}`,
    init: null,
    open: (work) => work(stores),
    hidePasswords: address.hideInReport,
    writePage: (file, head) => writePage(context, 'drill', [], file, head, address.hideInReport),
    release: async () => false,
    async end() {
      reservation.abort();
      await upstream?.close();
    },
  };
}

/** Throws `no-upstream`. */
async function findServer({ host, port, label }: UpstreamAddress): Promise<UpstreamServer> {
  for (const candidate of host === 'localhost' ? ['127.0.0.1', '::1'] : [host])
    if (await isAccepting({ host: candidate, port })) return { host: candidate, port };
  throw new ReplabError('no-upstream', { address: label });
}

/** The variables that lead a program to the proxy at `proxyPort`. `named`: the values of `--env`. */
export function buildUpstreamEnv(
  address: UpstreamAddress,
  proxyPort: number,
  named: readonly NamedUrl[],
): Variables {
  const [url, host, port] = [address.throughProxy(proxyPort), address.proxyHost, String(proxyPort)];
  const parts = { url, host, port, 'host:port': `${host}:${port}`, ...address.login };
  const variables: Record<string, string | null> = {
    REPLAB_CLUSTER: null,
    REPLAB_PROXY_HOST: host,
    REPLAB_PROXY_PORT: port,
  };

  const ofEngine = findEngineOfScheme(address)?.variables;
  if (address.scheme !== null)
    Object.assign(variables, { [ofEngine?.url ?? 'DATABASE_URL']: url, REPLICA_URL: url });
  // Only the variables whose value is a part of the address count. The others suit only replab's own servers, such as PGSSLMODE=disable.
  for (const [name, value] of Object.entries(ofEngine?.list?.(parts, () => '') ?? {}))
    if (value && Object.values(parts).includes(value)) variables[name] = value;

  for (const { name, isKept, constant, store, part, scheme, parameters } of named) {
    const whole = scheme === null ? url : url.replace(/^(?:[\w+.:-]+:\/\/)?/, scheme);
    const value = part === null ? addParameters(whole, parameters) : parts[part];
    if (isKept) delete variables[name];
    else if (constant !== undefined) variables[name] = constant;
    // The user's own values stay for a second store, and for the parts of the login that the address lacks.
    else if (store !== 'second' && value !== '') variables[name] = value;
  }
  return variables;
}
