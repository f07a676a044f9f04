import type { NodeId } from '../../../replication/node-id.ts';
import type { Attachment, Endpoint } from '../../control/attachment.ts';

/** In an engine without tables, replab writes only keys that begin with this. */
export const ownKeyPrefix = 'replab:';

/** The address of a server, without its login. */
export function formatServerAddress({ host, port }: Pick<Endpoint, 'host' | 'port'>): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** Servers may quote the login in their errors. */
export function hideLogin(text: string, { user, password }: Endpoint): string {
  const hidden = password ? text.replaceAll(password, '***') : text;
  return user
    ? hidden.replaceAll(new RegExp(`(["'])${user.replaceAll(/\W/g, '\\$&')}\\1`, 'g'), '***')
    : hidden;
}

/**
 * The node that a server means by an address in its settings. The servers may know each other by private addresses, so
 * the port is enough if only one URL has it.
 */
export function findAttachedNode({ servers }: Attachment, host: string, port: number): NodeId | null {
  const all = Object.entries(servers);
  const hasHost = all.filter(([, server]) => normalizeHost(server.host) === normalizeHost(host));
  const hasPort = all.filter(([, server]) => server.port === port);
  const exact = hasHost.filter((one) => hasPort.includes(one));
  if (exact.length > 0) return exact[0]![0];
  // A known host with another port may be a server that was not named.
  return hasHost.length === 0 && hasPort.length === 1 ? hasPort[0]![0] : null;
}

export function normalizeHost(host: string): string {
  return ['localhost', '::1'].includes(host) ? '127.0.0.1' : host.toLowerCase();
}
