import { createHash } from 'node:crypto';
import type { ClusterRecord } from '../../state/cluster-record.ts';
import type { ServerEngine } from '../server-engine.ts';
import type { Endpoint } from '../../state/attachment.ts';

/**
 * The address and login of a server that replab has started, at `address` (`127.0.0.1:41001`). The password is a hash of
 * the cluster's token: users copy it into their programs, so it must not reveal the token, which gives control of the cluster.
 */
export function buildEndpoint(
  engine: ServerEngine,
  { token, spec }: Pick<ClusterRecord, 'token' | 'spec'>,
  address: string,
): Endpoint {
  return {
    host: '127.0.0.1',
    port: Number(address.split(':').at(-1)),
    user: engine.login.user,
    database: spec.database ?? engine.login.database,
    password: derivePassword(token),
  };
}

export function derivePassword(token: string): string {
  return createHash('sha256').update(`replab password ${token}`).digest('hex').slice(0, 24);
}
