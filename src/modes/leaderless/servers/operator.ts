import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { within } from '../../../cluster/os/poll.ts';
import { paths } from '../../../cluster/state/state-dir.ts';
import { oldDiskHarm, readDiskIncarnation } from '../../../cluster/servers/disks/disk-incarnation.ts';
import type { QuorumControl } from '../../../cluster/servers/quorum-control.ts';
import { keepConfiguration } from '../../../cluster/supervisor/configuration.ts';
import type { ClusterOperator, OperatorDependencies } from '../../../cluster/supervisor/operator.ts';
import { messageOf } from '../../../lib/text.ts';
import { refuseMembers } from '../../refuse-members.ts';
import { refusePromotion } from '../refusals.ts';
import { repairServers } from './repair.ts';

/** A server that takes longer is in trouble, and gets a new disk instead. */
const emptyingMs = 10_000;

/** Operates database servers without a leader. They replicate by themselves, so it only sets them up and repairs them. */
export function createQuorumOperator(dependencies: OperatorDependencies): ClusterOperator {
  const { spec, record } = dependencies;
  const configuration = keepConfiguration(dependencies);
  return {
    set: configuration.set,
    async setUp(kept, isRestored = false) {
      await configuration.setUp(kept);
      // A supervisor may have died before the first start was complete.
      if (record.now.servedLife === record.now.life || isRestored) return [];
      const fail = (detail: string): never => {
        throw new ReplabError('not-ready', { cluster: spec.name, detail });
      };
      const controls = listControls(dependencies) ?? fail('a node has ended during the start');
      await Promise.all(controls.map((one) => one.createKeySpace())).catch((error: unknown) =>
        fail(`a server has refused the database: ${messageOf(error)}`),
      );
      return [];
    },
    planEmptying: () => planEmptying(dependencies),
    refuseOtherDisk(node, name) {
      const incarnation = readDiskIncarnation(paths.savedDisk(record.dir, node, name));
      if (incarnation === null || incarnation === record.now.life) return;
      throw new ReplabError('unsupported', {
        cluster: spec.name,
        detail: `The copy ${name} of ${node} ${oldDiskHarm}`,
        advice: `Save a new copy: \`replab disk -c ${spec.name} ${node} save ${name}\`.`,
      });
    },
    promote: () => refusePromotion(spec),
    repair: (nodes, call) => repairServers(dependencies, nodes, call),
    members: refuseMembers(dependencies),
  };
}

/** Null unless all nodes run. */
function listControls({ nodes }: OperatorDependencies): readonly QuorumControl[] | null {
  const controls = nodes.flatMap(({ state, process }) =>
    state === 'running' ? (process?.control ?? []) : [],
  );
  return controls.length === nodes.length ? (controls as QuorumControl[]) : null;
}

async function planEmptying(dependencies: OperatorDependencies): Promise<(() => Promise<void>) | null> {
  const servers = listControls(dependencies)?.flatMap(({ emptying }) => emptying ?? []) ?? [];
  const fingerprints = await within(Promise.all(servers.map((one) => one.readFingerprint())), emptyingMs);
  if (fingerprints === null || fingerprints.includes(null) || new Set(fingerprints).size !== 1) return null;
  return async () => {
    if ((await within(Promise.all(servers.map((one) => one.empty())), emptyingMs)) === null)
      throw new Error('a server did not remove its data in time');
  };
}
