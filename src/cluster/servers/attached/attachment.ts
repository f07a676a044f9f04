/**
 * Helpers for an attached cluster, whose servers run elsewhere (`replab attach`). They keep the login out of error messages,
 * and match the addresses by which the servers know each other with the URLs that the user gave.
 */
import { hidePasswords, mayBeOrdinary } from '../../../lib/url-password.ts';
import type { ClusterSpec } from '../../../model/spec.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { Attachment, Endpoint } from '../../state/attachment.ts';
import type { ServerView } from '../server.ts';

/** In an engine without tables, replab writes only keys that begin with this. */
export const ownKeyPrefix = 'replab:';

/**
 * Removes the user and the password from a server's error message. A password that could be an ordinary word is hidden
 * only where it stands in quotes: a word that is missing from a well-known message would give the password away.
 */
export function hideLogin(text: string, { user, password }: Endpoint): string {
  // Redis repeats the first bytes of a command that it does not know, and that may be AUTH.
  let hidden = text.replace(/, with args beginning with:.*/s, '');
  if (password && !mayBeOrdinary(password)) hidden = hidePasswords(hidden, { secrets: [password] });
  for (const secret of [password, user].filter(Boolean))
    for (const quote of '"\'`') hidden = hidden.replaceAll(`${quote}${secret}${quote}`, '…');
  return hidden;
}

export function viewAttachedServer(
  { nodes, options }: ClusterSpec,
  servers: Attachment['servers'],
  id: NodeId,
): ServerView {
  const endpoint = servers[id]!;
  return {
    id,
    endpoint,
    ports: { server: endpoint.port },
    isAttached: true,
    readSetting: () => ({ members: nodes, options, peers: {}, hubs: {} }),
    findNode: (host, port) => findAttachedNode(servers, host, port),
    note: () => {},
  };
}

/**
 * The node that a server means by an address in its settings. The servers may know each other by private addresses, so
 * the port is enough if only one URL has it: `10.0.0.5:5433` means the node with the URL `postgres://db:5433`.
 */
function findAttachedNode(servers: Attachment['servers'], host: string, port: number): NodeId | null {
  const ids = Object.keys(servers);
  const withHost = ids.filter((id) => normalizeHost(servers[id]!.host) === normalizeHost(host));
  const withPort = ids.filter((id) => servers[id]!.port === port);
  const exact = withHost.find((id) => withPort.includes(id));
  if (exact !== undefined) return exact;
  // A known host with another port may be a server that was not named.
  return withHost.length === 0 && withPort.length === 1 ? withPort[0]! : null;
}

export function normalizeHost(host: string): string {
  return ['localhost', '::1'].includes(host) ? '127.0.0.1' : host.toLowerCase();
}
