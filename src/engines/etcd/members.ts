/** Lists and changes the members of an etcd cluster. replab knows a member by its peer URL, a port of the proxy. */
import type { NodeId } from '../../replication/node-id.ts';
import type { ServerView } from '../../cluster/servers/server.ts';
import type { EtcdGateway } from './gateway.ts';

interface Member {
  readonly ID: string;
  /** Absent until the member has started. */
  readonly name?: string;
  readonly peerURLs: readonly string[];
}

export function findPeerUrl(view: ServerView, id: NodeId): string {
  return `http://127.0.0.1:${view.readSetting().hubs[id]!['peer']}`;
}

export async function listEtcdMembers(gateway: EtcdGateway): Promise<readonly Member[]> {
  return (await gateway.call<{ readonly members: readonly Member[] }>('cluster/member/list')).members;
}

export async function findEtcdMember(gateway: EtcdGateway, url: string): Promise<Member | undefined> {
  return (await listEtcdMembers(gateway)).find(({ peerURLs }) => peerURLs.includes(url));
}

/**
 * Makes room for a node with an empty disk. A member must not forget its votes and entries, so one that has run before
 * is replaced by a new member with the same address.
 */
export async function enrollEtcdMember(gateway: EtcdGateway, url: string): Promise<void> {
  const old = await findEtcdMember(gateway, url);
  if (old !== undefined && old.name === undefined) return;
  // A change that is proposed without a majority could take effect much later. This read fails in that case.
  await gateway.call('kv/range', { key: 'AA==', count_only: true }, true);
  if (old !== undefined) await gateway.call('cluster/member/remove', { ID: old.ID }, true);
  await gateway.call('cluster/member/add', { peerURLs: [url] }, true);
}
