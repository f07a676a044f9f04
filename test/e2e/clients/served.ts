import type { Snapshot } from '../../../src/model/snapshot.ts';
import { reusedCluster, type Shell } from '../replab.ts';

/** A cluster, and where clients reach its nodes: by the links, as people do. */
export interface Served extends Shell {
  port(id: string): number;
  /** With the password. */
  url(id: string): string;
}

/**
 * One cluster for the file that calls this. The answered function gives its three nodes, empty. `flags`: as `up` takes
 * them. `settings`: as `set` takes them.
 */
export function servedCluster(
  ...flags: readonly string[]
): (...settings: readonly string[]) => Promise<Served> {
  const reused = reusedCluster();
  return async (...settings) => {
    const shell = await reused(...flags);
    if (settings.length > 0) await shell.ok('set', ...settings);
    const { nodes } = await shell.json<Snapshot>('status');
    const address = (id: string): string => nodes.find((node) => node.id === id)!.address.client!;
    return {
      ...shell,
      port: (id) => Number(address(id).split(':')[1]),
      url: (id) => `redis://default:${shell.password()}@${address(id)}`,
    };
  };
}

/** A write is then on the leader, and nobody will ever acknowledge it: its outcome stays unknown. */
export async function holdAcks({ ok }: Shell): Promise<void> {
  await ok('partition', 'n1/n2,n3');
}

export const impatient = ['sync=all', 'write-timeout=500ms'] as const;
