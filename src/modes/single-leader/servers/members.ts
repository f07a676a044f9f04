import type { NodeId } from '../../../replication/node-id.ts';
import { checkOptions } from '../../../replication/options/check-options.ts';
import { findTooFewLeft } from '../../../replication/single-leader/operator/removal.ts';
import { readSettings } from '../../../replication/single-leader/settings.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { pollUntil, within } from '../../../cluster/os/poll.ts';
import type {
  ChangeCall,
  ClusterOperator,
  Led,
  MemberOperator,
  OperatorDependencies,
} from '../../../cluster/supervisor/operator.ts';
import { finishStep } from './change-leader.ts';
import { pollAllServers, type LiveServer, type RoundSnapshot } from './round-snapshot.ts';
import { readLeaderRecord } from './chosen-leader.ts';

type LedSnapshot = RoundSnapshot & { readonly leader: LiveServer };

/** A Sentinel asks the master for its replicas every ten seconds. */
const discoveryMs = 25_000;

/** `node add` and `node rm` on a real engine with one leader. */
export function createServerMembers(
  dependencies: OperatorDependencies,
  promote: ClusterOperator['promote'],
): MemberOperator {
  const { spec } = dependencies;
  const cluster = spec.name;
  const pollLeader = async (): Promise<LedSnapshot> => {
    const snapshot = await pollAllServers(dependencies);
    const { leader } = snapshot;
    // An old leader is no source: it lacks the writes of the chosen one.
    if (
      leader === null ||
      (leader.control.elect === undefined && leader.id !== readLeaderRecord(dependencies).node)
    )
      throw new ReplabError('no-leader', { cluster });
    return { ...snapshot, leader };
  };
  return {
    findSource: async () => (await pollLeader()).leader.id,
    async admit(node) {
      await finishStep((await pollLeader()).leader.control.admit?.(node) ?? Promise.resolve());
    },
    settle: ({ item }) => awaitDiscovery(dependencies, item),
    async release(node, removal) {
      const snapshot = await pollLeader();
      const { leader, options } = snapshot;
      const remaining = spec.nodes.filter((id) => id !== node);
      const mode = dependencies.kind.descriptor;
      const mistake = remaining.length === 0 ? null : checkOptions(mode, options, remaining);
      if (remaining.length === 0)
        throw new ReplabError('unsupported', {
          cluster,
          detail: `${node} is its last node`,
          advice: `End the cluster: \`replab down -c ${cluster}\`.`,
        });
      if (mistake !== null) {
        const name = 'name' in mistake ? mistake.name : 'sync';
        throw new ReplabError('unsupported', {
          cluster,
          detail: `The setting ${name}=${options[name]} needs ${node}`,
          advice: `Change it first: \`replab set -c ${cluster} ${name}=${mode.options.find((one) => one.name === name)?.fallback}\`.`,
        });
      }
      if (!removal.isForced) refuseIfNeeded(dependencies, snapshot, node);
      const handedOver: Led[] = [];
      if (leader.id === node) {
        removal.item({ progress: `${node} hands over` });
        const heir = await promote({ node: null, force: false, way: 'switchover' }, removal);
        handedOver.push({ shard: heir.shard, node: heir.node, epoch: heir.epoch });
      }
      removal.refuseIfEnded();
      await finishStep((await pollLeader()).leader.control.dismiss?.(node) ?? Promise.resolve());
      removal.announce();
      return {
        handedOver,
        options: checkOptions(mode, spec.options, remaining) === null ? spec.options : options,
      };
    },
  };
}

/** Refuses to remove a working node that a majority or `sync` needs, because other nodes are down or cut off. */
function refuseIfNeeded(
  { spec, faults }: OperatorDependencies,
  { leader, servers, options }: LedSnapshot,
  node: NodeId,
): void {
  const works = ({ id, status }: LiveServer): boolean =>
    id === leader.id ||
    (faults.linksPass(id, leader.id) && status.stopped === null && status.logGoneAt === undefined);
  const shortfall = findTooFewLeft(node, {
    remaining: spec.nodes.filter((id) => id !== node),
    working: servers.filter(works).map(({ id }) => id),
    sync: readSettings({ sync: options['sync'] ?? 'none' }).sync,
    needsMajority: leader.control.elect !== undefined || options['failover'] === 'quorum',
  });
  if (shortfall !== null)
    throw new ReplabError('too-few-left', { cluster: spec.name, node, ...shortfall, isForcible: true });
}

async function awaitDiscovery(dependencies: OperatorDependencies, item: ChangeCall['item']): Promise<void> {
  const knowEachOther = async (round: number): Promise<boolean> => {
    const { servers, leader } = await pollAllServers(dependencies);
    if (leader === null) return true;
    const near = servers.filter(({ id }) => id === leader.id || dependencies.faults.linksPass(id, leader.id));
    const answers = await Promise.all(
      near.map(({ control }) =>
        within(control.knowsMembers?.(near.length) ?? Promise.resolve(true), 1000).catch(() => false),
      ),
    );
    if (answers.every((knows) => knows === true)) return true;
    if (round === 1) item({ progress: 'waiting until the servers know each other' });
    return false;
  };
  await pollUntil(knowEachOther, { pauseMs: 100, withinMs: discoveryMs });
}
