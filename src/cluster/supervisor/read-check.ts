/**
 * The supervisor's part of the check `stale-reads`. The proxy reports a read at a replica that may have missed a write as a
 * suspect. This file repeats that read at the leader, which compares the rows, and returns the result to the proxy.
 */
import { messageOf } from '../../lib/text.ts';
import type { ReadReport } from '../../model/read-report.ts';
import type { Repeated, SuspectRead } from '../../wire/reads/read.ts';
import { ReplabError } from '../control/errors/errors.ts';
import type { Handlers } from '../control/server.ts';
import type { ServerControl } from '../servers/server.ts';
import type { RunningCluster } from './cluster.ts';
import type { Round } from './status/sampler.ts';
import { judgeRound } from './status/status.ts';

export function createReadCheckHandlers(
  cluster: RunningCluster,
  whileUp: () => Promise<void>,
): Pick<Handlers, 'reads-start' | 'reads-stop'> {
  const { proxy, events, spec } = cluster;
  /** Ends the running check; null while none runs. */
  let stop: (() => Promise<ReadReport>) | null = null;
  proxy.reads.onSuspect((read) => repeatAtLeader(cluster, read));
  return {
    async 'reads-start'({ allow }) {
      await whileUp();
      await stop?.();
      const unsubscribe = events.subscribe(({ name }) => name === 'reset' && proxy.reads.forgetWrites());
      stop = () => {
        stop = null;
        unsubscribe();
        return proxy.reads.stop();
      };
      await proxy.reads.start(allow);
      return {};
    },
    async 'reads-stop'() {
      await whileUp();
      if (stop !== null) return await stop();
      const detail = 'The cluster has checked no reads since it started';
      throw new ReplabError('unsupported', { cluster: spec.name, detail });
    },
  };
}

async function repeatAtLeader(cluster: RunningCluster, read: SuspectRead): Promise<Repeated> {
  const { sampler } = cluster;
  try {
    const leader = findLeader(cluster, sampler.latest) ?? findLeader(cluster, await sampler.fresh());
    return (await leader?.repeatRead?.(read)) ?? { kind: 'unknown', reason: 'the cluster had no leader' };
  } catch (error) {
    return { kind: 'unknown', reason: `the leader did not answer: ${messageOf(error)}` };
  }
}

/** A leader that has only missed a probe still has the data. */
function findLeader(cluster: RunningCluster, round: Round): ServerControl | null {
  const leader = judgeRound(cluster, round).shards[0]!.writers[0] ?? cluster.record.now.writers?.node;
  return (
    cluster.nodes.find(({ id, state }) => id === leader && state === 'running')?.process?.control ?? null
  );
}
