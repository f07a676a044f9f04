/**
 * The address and the login of a database server. The record of an attached cluster, whose servers run elsewhere, stores one
 * `Endpoint` for each node. Records of earlier releases must stay readable, so a new field must be optional.
 */
import type { NodeId } from '../../replication/node-id.ts';

export interface Endpoint {
  readonly host: string;
  readonly port: number;
  readonly user: string | null;
  /** The servers that replab starts get one if they support it, because other local users can reach every port. */
  readonly password: string | null;
  readonly database: string | null;
  /** Only servers that replab did not start have these two. */
  readonly tls?: TlsSettings | undefined;
  readonly postgres?: PgClientSettings;
  /** The connection poses as a user's program, so traps count its commits. They ignore replab's own connections. */
  readonly asApp?: boolean;
}

/** As in node:tls. The types of the library reach this file, and must compile without those of Node.js. */
type SecureVersion = 'TLSv1' | 'TLSv1.1' | 'TLSv1.2' | 'TLSv1.3';

export interface TlsSettings {
  /** The host in the certificate. */
  readonly name: string;
  readonly verifies: boolean;
  /** Verifies the signature of the certificate, but not its host name, as `sslmode=verify-ca` does. */
  readonly takesAnyName?: boolean;
  /** These four are texts in PEM format. Without `ca`, the authorities of Node.js and of the system count. */
  readonly ca?: string;
  readonly crl?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly minVersion?: SecureVersion;
  readonly maxVersion?: SecureVersion;
  /** PostgreSQL may do without TLS: `prefer` tries with it first, and `allow` tries without it first. */
  readonly optional?: 'prefer' | 'allow';
  /** PostgreSQL's `sslnegotiation=direct`. */
  readonly isDirect?: boolean;
}

export interface PgClientSettings {
  readonly options?: string;
  readonly applicationName?: string;
  readonly channelBinding?: 'disable' | 'prefer' | 'require';
  /** The login methods that `require_auth` allows. */
  readonly methods?: readonly string[];
  readonly connectMs?: number;
  /** The idle time before a TCP keepalive; 0 is the default of the system. */
  readonly keepAliveMs?: number;
}

/** A cluster that runs elsewhere. It contains the logins, so only the record of the cluster may have it. */
export interface Attachment {
  readonly servers: Readonly<Record<NodeId, Endpoint>>;
  /** The user has allowed writes to replab's own table or keys. */
  readonly mayWrite: boolean;
}
