import { diskOf } from '../../../../src/replication/node-id.ts';
import { ServerObserver } from '../../../../src/replication/single-leader/servers/observer.ts';
import type { ServerStatus } from '../../../../src/replication/single-leader/servers/status.ts';
import type { NodeState, ObservedCluster } from '../../../../src/replication/status/observer.ts';

export const follower: ServerStatus = {
  leads: false,
  branch: 'a',
  ancestors: [],
  epochNumber: null,
  received: 100,
  applied: 100,
  source: 'n1',
  hearsSource: true,
  copy: null,
  degraded: false,
  digest: 'x',
  keys: 1,
  suspects: [],
  stopped: null,
  pending: 0,
};
export const leader: ServerStatus = { ...follower, leads: true, source: null, hearsSource: false };
export const successor: ServerStatus = { ...leader, branch: 'b', ancestors: [{ branch: 'a', offset: 90 }] };

/** The answer of a server, perhaps from a later disk, or the state of a silent one. Null: it runs, and is silent. */
export type Probed = (ServerStatus & { readonly incarnation?: number }) | NodeState | null;

export type Setup = Partial<ObservedCluster> & { readonly unit?: string; readonly electsSafely?: boolean };

/** `look` is a round of probes of n1, n2, … Rounds are 100 ms apart, and the report comes 10 ms after its round. */
export function observe({ unit = 'byte', electsSafely = false, ...facts }: Setup = {}) {
  const observer = new ServerObserver(
    { shards: 1, options: {}, replaced: [], ...facts },
    { unit, electsSafely },
  );
  let nowMs = 0;
  const look = (...round: readonly Probed[]) => {
    nowMs += 100;
    const nodes = round.map((probed, i) => {
      const status = typeof probed === 'string' ? null : probed;
      return {
        id: `n${i + 1}`,
        disk: diskOf(`n${i + 1}`, status?.incarnation),
        state: typeof probed === 'string' ? probed : ('running' as const),
        replicas: status && [status],
        isAudited: true,
      };
    });
    observer.note(
      nodes.flatMap(({ replicas, ...node }) => (replicas ? [{ ...node, replicas, atMs: [nowMs] }] : [])),
    );
    const { cluster, facts: shown, notes, shards } = observer.report(nodes, nowMs + 10);
    return { cluster, facts: shown, notes, ...shards[0]! };
  };
  return { observer, look };
}
