import { errorOfOutcome, ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { Methods } from '../../../cluster/control/message.ts';
import { formatPosition, parseEpoch } from '../../../replication/log/position.ts';
import { newestLeader } from '../../../replication/single-leader/operator/promotion.ts';
import type { OperatorCommand } from '../../../replication/protocol.ts';
import type { Outcome } from '../../../replication/requests/request.ts';
import { firstNodeOf, shardsOf } from '../../../replication/shard.ts';
import type {
  ClusterOperator,
  OperatorDependencies,
  SettingTexts,
} from '../../../cluster/supervisor/operator.ts';
import { liveOptions, refuseSettings } from '../../../cluster/supervisor/start/spec.ts';
import { awaitQuorumEverywhere, refuseAbsentMembers } from './begin-quorum.ts';
import { brokenPromotions, shardsWithoutEpoch } from './first-leaders.ts';
import { logsOf, probeLeaders } from './logs.ts';
import { createMemberOperator } from './members.ts';
import { findRunning, shardField } from './running-node.ts';
import type { ManagedNode } from '../../../cluster/supervisor/nodes/node.ts';
import { promoteNode, type PromoteOptions } from './promote.ts';
import { SerialQueue } from '../../../lib/serial-queue.ts';
import type { NodeId } from '../../../replication/node-id.ts';

const operateMs = 10_000;

/** Promotes nodes, and changes settings through the log of each shard's leader. */
export function createLeadership(dependencies: OperatorDependencies): ClusterOperator {
  const queues = new Map<number, SerialQueue>();
  /**
   * Promotions of one shard run one after the other, so that each begins with the leader that the previous one has
   * made. A forced promotion does not wait.
   */
  const promote = async (
    what: Methods['promote']['params'],
    options: PromoteOptions = {},
  ): Promise<Methods['promote']['result']> => {
    const { shard = 0, force } = what;
    if (force || !queues.has(shard)) queues.set(shard, new SerialQueue());
    return await queues.get(shard)!.run(() => promoteNode(dependencies, { ...what, shard }, options));
  };
  const { spec } = dependencies;
  recordElectedEpochs(dependencies);
  return {
    async setUp(kept, isRestored = false) {
      const shards = kept ? await shardsWithoutEpoch(dependencies) : shardsOf(spec.shards);
      const settings = liveOptions(spec, dependencies.kind.descriptor);
      // The logs of the baseline name disks that are gone, so these cannot vote.
      const led = await Promise.all(
        shards.map((shard) =>
          promote({ node: firstNodeOf(shard, spec.nodes), shard, force: isRestored }, { settings }),
        ),
      );
      if (isRestored) await set(dependencies, settings);
      return led;
    },
    chooseSavedDisk(node, saved) {
      const shard = shardsOf(spec.shards).find((one) => firstNodeOf(one, spec.nodes) === node);
      return shard === undefined ? null : firstNodeOf(shard, saved);
    },
    async finishEarlier(round) {
      for (const { node, shard } of brokenPromotions(dependencies, round))
        await promote({ node, shard, force: false });
    },
    promote: (what, call) => promote(what, call === undefined ? {} : { call }),
    members: createMemberOperator(dependencies, (what, call) => promote(what, call && { call })),
    skip: (node) => skipEntry(dependencies, node),
    set: (settings) => set(dependencies, settings),
  };
}

/** The next promotion, also that of a `reset`, must be above the epochs that the nodes have chosen themselves. */
function recordElectedEpochs({ events, record }: OperatorDependencies): void {
  events.subscribe(({ name, fields }) => {
    const number = name === 'failover-chosen' ? parseEpoch(fields.epoch)!.number : 0;
    if (number > record.now.highestEpoch) record.tryChange({ highestEpoch: number });
  });
}

async function set(
  dependencies: OperatorDependencies,
  settings: SettingTexts,
): Promise<Methods['set']['result']> {
  const { spec, sampler, events } = dependencies;
  const { name: cluster, shards } = spec;
  const { reports } = await probeLeaders(dependencies);
  const leaders = shardsOf(shards).map((shard) => {
    const leader = newestLeader(logsOf(reports, shard));
    if (leader === null) throw new ReplabError('no-leader', { cluster, ...shardField(dependencies, shard) });
    return { ...leader, shard };
  });
  const before = leaders[0]!.status.settings;
  refuseSettings(dependencies.kind.descriptor, spec, settings, before);
  const differing = leaders.filter(({ status }) => !holds(status.settings, settings));
  const toQuorum = differing.filter(
    ({ status }) => settings['failover'] === 'quorum' && status.settings['failover'] !== 'quorum',
  );
  for (const leader of toQuorum) refuseAbsentMembers(dependencies, leader);
  // Without fencing an old leader goes on under the settings of its own log, so it gets the change too.
  const rivals = leaders.flatMap(({ id: newest, shard }) =>
    logsOf(reports, shard)
      .filter(({ id, status }) => id !== newest && status.role === 'leader')
      .filter(({ status }) => status.settings['fencing'] === 'off' && !holds(status.settings, settings))
      .map(({ id }) => ({ id, shard })),
  );
  const caused = [...differing, ...rivals].map(({ id, shard }) =>
    events.append(id, 'set', { ...settings, ...shardField(dependencies, shard) }),
  );
  // An old leader may step down before the change arrives. It then gets the settings from the new one.
  const toldRivals = Promise.allSettled(
    rivals.map(
      async ({ id, shard }) =>
        await operate(dependencies, findRunning(dependencies, id), shard, { kind: 'set', settings }),
    ),
  );
  const positions = await Promise.all(
    leaders.map(async (leader) => {
      if (!differing.includes(leader)) return formatPosition(leader.status.received);
      const node = findRunning(dependencies, leader.id);
      const { at } = await operate(dependencies, node, leader.shard, { kind: 'set', settings });
      return formatPosition(at);
    }),
  );
  await toldRivals;
  if (settings['failover'] === 'quorum')
    for (const leader of leaders)
      await awaitQuorumEverywhere(dependencies, leader, logsOf(reports, leader.shard));
  // If a leader dies next, the observer judges its writes by the settings of its last answer.
  await sampler.fresh();
  return {
    changed: caused.length > 0,
    event: caused[0] ?? events.last,
    before,
    settings: { ...before, ...settings },
    at: positions[0]!,
    positions,
  };
}

async function operate(
  { spec }: OperatorDependencies,
  node: ManagedNode,
  shard: number,
  command: OperatorCommand,
): Promise<Outcome & { readonly type: 'ok' }> {
  const outcome = (await node.process?.operate(command, shard, operateMs)) ?? null;
  const facts = { cluster: spec.name, node: node.id };
  if (outcome === null) throw new ReplabError('no-answer', { ...facts, within: `${operateMs / 1000}s` });
  if (outcome.type === 'ok') return outcome;
  throw errorOfOutcome(outcome, facts)!;
}

function holds(inForce: SettingTexts, settings: SettingTexts): boolean {
  return Object.entries(settings).every(([name, value]) => inForce[name] === value);
}

/** Lets a halted follower leave out one entry, in the first shard in which it has halted. */
async function skipEntry(dependencies: OperatorDependencies, id: NodeId): Promise<Methods['skip']['result']> {
  const { spec, sampler, events } = dependencies;
  const node = findRunning(dependencies, id);
  const poll = async () => {
    const { reports } = await sampler.freshFrom([node]);
    return shardsOf(spec.shards).map((shard) => logsOf(reports, shard).find((one) => one.id === id)?.status);
  };
  const statuses = await poll();
  const shard = statuses.findIndex((status) => status?.stopped !== null);
  if (shard < 0) return { changed: false, event: events.last, skipped: null, reason: null, halted: null };
  const status = statuses[shard];
  const facts = { cluster: spec.name, node: id, ...shardField(dependencies, shard) };
  if (status === undefined) throw new ReplabError('node-silent', { ...facts, state: node.state });
  if (status.halt?.cause !== 'misfit')
    throw new ReplabError('not-skippable', { ...facts, detail: status.stopped });
  const outcome = (await node.process?.operate({ kind: 'skip' }, shard, operateMs)) ?? null;
  if (outcome === null) throw new ReplabError('no-answer', { ...facts, within: `${operateMs / 1000}s` });
  if (outcome.type !== 'ok') throw errorOfOutcome(outcome, facts)!;
  const halted = (await poll())[shard]?.stopped ?? null;
  const skipped = formatPosition(outcome.at);
  const event =
    events.after(0).findLast((one) => one.node === id && one.name === 'skipped')?.seq ?? events.last;
  return { changed: true, event, skipped, reason: status.halt.reason, halted };
}
