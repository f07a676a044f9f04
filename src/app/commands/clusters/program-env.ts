import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { hasErrorCode, summarizeError, usageError } from '../../../cluster/control/errors/errors.ts';
import { makePrivateDir } from '../../../cluster/state/state-dir.ts';
import type { Variables } from '../../../cluster/servers/client-variables.ts';
import type { AddressView } from '../../../model/snapshot.ts';
import type { Context } from '../../cli/command.ts';
import { callCommand } from '../shared/call-command.ts';
import { withCluster } from '../shared/with-cluster.ts';
import { plain } from '../../../lib/style.ts';
import { writeNamedUrl, type NamedUrl } from './env-option.ts';
import { splitLogin } from './url-formats.ts';
import { urlCommand } from './url.ts';

/**
 * The variables through which a program of the user finds its stores. `named`: the values of `--env`. `second`: the cluster of
 * `--with`. Without it, the values of `--env` that need it are left out, because `up` shares replab.yaml with `run`.
 */
export async function buildProgramEnv(
  context: Context,
  cluster: ClusterConnection,
  named: readonly NamedUrl[],
  second?: string,
): Promise<Variables> {
  const variables: Record<string, string | null> = {
    ...(await listMainVariables(cluster)),
    ...(second !== undefined && (await withCluster({ ...context, cluster: second }, listSecondVariables))),
  };
  for (const url of named) {
    const source = { main: cluster.name, any: second ?? cluster.name, second }[url.store ?? 'main'];
    if (url.isKept) delete variables[url.name];
    else if (url.constant !== undefined) variables[url.name] = url.constant;
    else if (source !== undefined)
      variables[url.name] = await findNamedUrl({ ...context, cluster: source }, url);
  }
  return cluster.kind.engine.variables.hasBareUrls ? removeLogins(variables, cluster.password) : variables;
}

function removeLogins(variables: Variables, password: string): Variables {
  const login = new RegExp(`(?<=//)\\w+:${password}@`, 'g');
  return Object.fromEntries(
    Object.entries(variables).map(([name, value]) => [name, value?.replaceAll(login, '') ?? null]),
  );
}

async function findUrls(
  cluster: ClusterConnection,
): Promise<{ readonly url: string; readonly replicaUrl: string }> {
  const { nodes, addresses, replicaAddresses } = await cluster.recentSnapshot();
  const { access } = cluster.kind;
  // With several shards, this is the address of the first.
  const reveal = (all: readonly AddressView[]): string =>
    access.revealUrl(cluster, {
      node: nodes[0]!.id,
      address: all.find(({ region }) => region === null)!.address,
    }).url;
  return { url: reveal(addresses), replicaUrl: reveal(replicaAddresses!) };
}

async function listMainVariables(cluster: ClusterConnection): Promise<Variables> {
  const { url, replicaUrl } = await findUrls(cluster);
  return {
    REPLAB_CLUSTER: cluster.name,
    [cluster.kind.engine.variables.url]: url,
    REPLICA_URL: replicaUrl,
    REPLICA_HOST: splitLogin(replicaUrl).host,
    REPLICA_PORT: splitLogin(replicaUrl).port,
    ...listClientVariables(cluster, url),
  };
}

async function listSecondVariables(cluster: ClusterConnection): Promise<Variables> {
  const { url, replicaUrl } = await findUrls(cluster);
  return {
    REPLAB_REDIS_CLUSTER: cluster.name,
    REDIS_URL: url,
    REDIS_REPLICA_URL: replicaUrl,
    ...listClientVariables(cluster, url),
  };
}

async function findNamedUrl(context: Context, url: NamedUrl): Promise<string> {
  const { name, node, options } = url;
  const result = await callCommand(urlCommand, context, node === null ? [] : [node], options).catch(
    (error: unknown) => {
      if (!hasErrorCode(error, 'usage', 'unsupported', 'no-such-node')) throw error;
      const advice =
        'sentinel' in options && hasErrorCode(error, 'unsupported')
          ? ' Add `--engine redis --failover sentinel`.'
          : '';
      throw usageError('env', `--env ${name} has no URL. ${summarizeError(error)}${advice}`);
    },
  );
  return writeNamedUrl(url, result.text(plain).split('\n'));
}

function listClientVariables({ kind, dir }: ClusterConnection, url: string): Variables | undefined {
  return kind.engine.variables.list?.({ url, ...splitLogin(url) }, (name, text) => {
    const folder = join(dir, 'client');
    makePrivateDir(folder);
    writeFileSync(join(folder, name), text, { mode: 0o600 });
    return folder;
  });
}
