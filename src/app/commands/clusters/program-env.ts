import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { hasErrorCode, summarizeError, usageError } from '../../../cluster/control/errors/errors.ts';
import { makePrivateDir } from '../../../cluster/control/state-dir.ts';
import type { Variables } from '../../../cluster/servers/client-variables.ts';
import type { AddressView } from '../../../model/snapshot.ts';
import type { Context } from '../command.ts';
import { callCommand } from '../shared/call-command.ts';
import { plain } from '../../../lib/style.ts';
import type { NamedUrl } from './env-option.ts';
import { urlCommand } from './url.ts';

/** The variables through which a program of the user finds the cluster. `named`: the values of `--env`. */
export async function buildProgramEnv(
  context: Context,
  cluster: ClusterConnection,
  named: readonly NamedUrl[],
): Promise<Variables> {
  const { nodes, addresses, replicaAddresses } = await cluster.recentSnapshot();
  const { access, engine } = cluster.kind;
  // With several shards, this is the address of the first.
  const reveal = (all: readonly AddressView[]): string =>
    access.revealUrl(cluster, {
      node: nodes[0]!.id,
      address: all.find(({ region }) => region === null)!.address,
    }).url;
  const url = reveal(addresses);
  const variables: Record<string, string | null> = {
    REPLAB_CLUSTER: cluster.name,
    [engine.variables.url]: url,
    REPLICA_URL: replicaAddresses === undefined ? null : reveal(replicaAddresses),
    ...listClientVariables(cluster, url),
  };
  for (const { name, node, options, scheme } of named) {
    const result = await callCommand(
      urlCommand,
      { ...context, cluster: cluster.name },
      node === null ? [] : [node],
      options,
    ).catch((error: unknown) => {
      if (!hasErrorCode(error, 'usage', 'unsupported', 'no-such-node')) throw error;
      throw usageError('env', `--env ${name} has no URL. ${summarizeError(error)}`);
    });
    const urls = result.text(plain).split('\n');
    variables[name] = urls
      .map((one) => (scheme === null ? one : one.replace(/^[^/]*\/\//, scheme)))
      .join(',');
  }
  return variables;
}

function listClientVariables({ kind, dir }: ClusterConnection, url: string): Variables | undefined {
  const { hostname: host, port, username, password, pathname } = new URL(url);
  const login = {
    url,
    host,
    port,
    user: username,
    password,
    database: decodeURIComponent(pathname.slice(1)),
  };
  return kind.engine.variables.list?.(login, (name, text) => {
    const folder = join(dir, 'client');
    makePrivateDir(folder);
    writeFileSync(join(folder, name), text, { mode: 0o600 });
    return folder;
  });
}
