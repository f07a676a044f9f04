import { setTimeout as wait } from 'node:timers/promises';
import { errorOfOutcome, ReplabError } from '../../control/errors.ts';
import type { Facts, Methods } from '../../control/message.ts';
import type { MethodCall } from '../../control/server.ts';
import { formatEpoch, formatPosition } from '../../../replication/position.ts';
import type {
  Promoted,
  PromotionSteps,
  PromotionStep,
  StepResult,
} from '../../../replication/single-leader/promotion-plan.ts';
import { promotionSteps } from '../../../replication/single-leader/promotion-steps.ts';
import { nextEpochNumber } from '../../../replication/single-leader/promotion.ts';
import type { Outcome } from '../../../replication/request.ts';
import { shardsOf } from '../../../replication/shard.ts';
import type { OperatorDependencies, SettingTexts } from '../operator.ts';
import { logsOf } from './logs.ts';
import { findRunning, shardField } from './running-node.ts';

export interface PromoteOptions {
  readonly settings?: SettingTexts;
  /** The command that asked for the promotion. It gets reports of progress, and cancels the promotion if it ends. */
  readonly call?: Pick<MethodCall<'promote'>, 'item' | 'signal'>;
}

type Params = Methods['promote']['params'] & { readonly shard: number };

/** A node that takes longer for a command counts as silent. The time is short, because clients wait meanwhile. */
const commandMs = 3000;
const sayEveryMs = 1000;

/** Runs the steps of a promotion (`promotion-steps.ts`) in real time. Each new epoch causes an event. */
export async function promoteNode(
  dependencies: OperatorDependencies,
  { node: id, shard, force }: Params,
  { settings, call }: PromoteOptions,
): Promise<Methods['promote']['result']> {
  const { spec, record, events } = dependencies;
  const { name: cluster, shards } = spec;
  if (!shardsOf(shards).includes(shard)) throw new ReplabError('no-such-shard', { cluster, shard, shards });
  const node = findRunning(dependencies, id);
  let event: number | null = null;
  let saidMs = performance.now();
  const steps = promotionSteps({
    node: id,
    force,
    ...(settings === undefined ? {} : { settings }),
    draw(leader, answered) {
      const number = nextEpochNumber(answered, record.now.highestEpoch);
      const epoch = { number, disk: findRunning(dependencies, leader).disk };
      // The record has the epoch before the node gets it. So an epoch is never used twice, even after a crash.
      record.change({ highestEpoch: number });
      const name = formatEpoch(epoch);
      const drawn = events.append(leader, 'promote', {
        epoch: name,
        force,
        ...shardField(dependencies, shard),
      });
      event ??= drawn;
      return epoch;
    },
    isCancelled: () => call?.signal.aborted === true,
    onWaiting(leader, missing) {
      if (performance.now() - saidMs < sayEveryMs) return;
      saidMs = performance.now();
      call?.item({ progress: `${id} still lacks ${missing} entries of ${leader}'s log` });
    },
  });
  const { promoted, heldMs } = await carryOut(dependencies, shard, steps);
  if (promoted.type === 'promoted') {
    const epoch = formatEpoch(promoted.epoch);
    return { changed: true, event: event!, node: id, shard, epoch, from: promoted.from, heldMs };
  }
  if (promoted.type === 'led-already') {
    const epoch = formatEpoch(promoted.epoch);
    return { changed: false, event: events.last, node: id, shard, epoch, from: null, heldMs };
  }
  const error = errorOf(promoted, {
    cluster,
    node: id,
    state: node.state,
    ...shardField(dependencies, shard),
  });
  if (event !== null)
    events.append(id, 'promote-failed', { why: error.code, ...shardField(dependencies, shard) });
  throw error;
}

/** `heldMs`: how long the old leader delayed writes; null if it did not. */
async function carryOut(
  { nodes, sampler }: OperatorDependencies,
  shard: number,
  steps: PromotionSteps,
): Promise<{ readonly promoted: Promoted; readonly heldMs: number | null }> {
  const take = async (step: PromotionStep): Promise<StepResult> => {
    if (step.do === 'wait') return await wait(step.ms, null);
    if (step.do === 'look')
      return { answered: logsOf((await sampler.fresh()).reports, shard), nowMs: performance.now() };
    const told = nodes.filter(({ id }) => step.nodes.includes(id));
    return await Promise.all(
      told.map(
        async ({ process }): Promise<Outcome | null> =>
          (await process?.operate(step.command, shard, commandMs)) ?? null,
      ),
    );
  };
  let heldAtMs: number | null = null;
  let result: StepResult = null;
  for (;;) {
    const { done, value } = steps.next(result);
    if (done === true) {
      const heldMs = heldAtMs === null ? null : Math.round(performance.now() - heldAtMs);
      return { promoted: value, heldMs };
    }
    if (value.do === 'command' && value.command.kind === 'hold-writes') heldAtMs ??= performance.now();
    result = await take(value);
  }
}

type Failed = Exclude<Promoted, { readonly type: 'promoted' | 'led-already' }>;

function errorOf(failed: Failed, facts: Facts): ReplabError {
  switch (failed.type) {
    case 'silent':
      return new ReplabError('node-silent', facts);
    case 'cancelled':
      return new ReplabError('interrupted', facts);
    case 'behind':
      return new ReplabError('behind', {
        ...facts,
        ahead: failed.ahead.id,
        position: formatPosition(failed.own.status.received),
        aheadPosition: formatPosition(failed.ahead.status.received),
      });
    case 'not-reached':
    case 'leader-lost': {
      const { leader, has, leaderHas } = failed;
      return new ReplabError(failed.type, {
        ...facts,
        leader,
        position: formatPosition(has),
        leaderPosition: formatPosition(leaderHas),
        missing: leaderHas.index - has.index,
      });
    }
    default: {
      const { outcome, leader } = failed;
      const reason = outcome === null ? null : errorOfOutcome(outcome, facts);
      return new ReplabError('not-taken-over', {
        ...facts,
        leader,
        ...(reason === null ? {} : { detail: String(reason.facts['detail'] ?? reason.code) }),
      });
    }
  }
}
