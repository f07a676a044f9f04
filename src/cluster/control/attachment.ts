import type { NodeId } from '../../replication/node-id.ts';

/** The way to one server. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
  readonly user: string | null;
  /** Other users of the machine can reach every port, so servers that can ask for a password do. */
  readonly password: string | null;
  readonly database: string | null;
  /** Only for clusters that replab did not start. `name`: the host in the certificate. */
  readonly tls?: { readonly name: string; readonly verifies: boolean };
}

/** A cluster that runs elsewhere. It contains the logins, so only the record of the cluster may have it. */
export interface Attachment {
  readonly servers: Readonly<Record<NodeId, Endpoint>>;
  /** The user has allowed writes to replab's own table or keys. */
  readonly mayWrite: boolean;
}
