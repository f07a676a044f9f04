// Runs an operator's steps against nodes that are only statuses, on a virtual clock. A scene says which nodes answer
// and what happens to them meanwhile. The outcome has the commands as lines, such as `n3: promise 2@n2`.
import { diskName, diskOf, nodeOfDisk, type NodeId } from '../../../../src/replication/node-id.ts';
import { formatEpoch } from '../../../../src/replication/log/position.ts';
import type { OperatorCommand } from '../../../../src/replication/protocol.ts';
import type { Outcome } from '../../../../src/replication/requests/request.ts';
import type {
  PromotionPlan,
  PromotionStep,
  PromotionSteps,
  StepResult,
} from '../../../../src/replication/single-leader/operator/promotion-plan.ts';
import { nextEpochNumber } from '../../../../src/replication/single-leader/operator/promotion.ts';
import type { SingleLeaderStatus } from '../../../../src/replication/single-leader/status.ts';
import { followerOf, leaderOf } from '../statuses.ts';

/** Null: the node answers no more. */
type Changes = Readonly<Record<NodeId, Partial<SingleLeaderStatus> | null>>;

export interface Scene {
  readonly nodes: readonly SingleLeaderStatus[];
  /** What changes just before a step: `poll 2`, or the line of a command. */
  readonly before?: Readonly<Record<string, Changes>>;
  /** The commands that are refused, by the beginning of their lines. */
  readonly refused?: readonly string[];
}

export const [n1, n2, n3] = [leaderOf('n1'), followerOf('n2'), followerOf('n3')];
export const handover = ['n1: hold writes', 'n1: promise 2@n2', 'n2: promote 2@n2'];

export function underQuorum(...nodes: readonly SingleLeaderStatus[]): readonly SingleLeaderStatus[] {
  return nodes.map((status) => ({ ...status, settings: { failover: 'quorum' } }));
}

/** The change by which a log of the first epoch ends at `index`. */
export function endsAt(index: number): Partial<SingleLeaderStatus> {
  const { received, durable, epochs, logBytes } = followerOf('n1', index);
  return { received, durable, epochs, logBytes };
}

export function isolate(node: NodeId): (a: NodeId, b: NodeId) => boolean {
  return (a, b) => a !== node && b !== node;
}

export function play(
  start: (plan: Pick<PromotionPlan, 'draw' | 'isCancelled' | 'onWaiting'>) => PromotionSteps,
  { nodes, before = {}, refused = [] }: Scene,
) {
  const statuses = new Map(nodes.map((status) => [nodeOfDisk(status.disk), status]));
  const commands: string[] = [];
  let ms = 0;
  let polls = 0;
  let drawn = 0;

  function change(changes: Changes = {}): void {
    for (const [id, fields] of Object.entries(changes)) {
      if (fields === null) statuses.delete(id);
      else statuses.set(id, { ...statuses.get(id)!, ...fields });
    }
  }

  function obey(id: NodeId, command: OperatorCommand, line: string): Outcome | null {
    const status = statuses.get(id);
    if (status === undefined) return null;
    if (refused.some((beginning) => line.startsWith(beginning)))
      return { type: 'refused', code: 'not-leader' };
    if (command.kind === 'promise' || command.kind === 'promote') {
      const role = command.kind === 'promote' ? 'leader' : 'follower';
      change({ [id]: { role, epoch: command.epoch, voted: command.epoch } });
    }
    return { type: 'ok', at: status.received, copies: 1 } as Outcome;
  }

  function take(step: PromotionStep): StepResult {
    if (step.do === 'look') {
      polls += 1;
      if (polls > 1000) throw new Error('the steps do not end');
      change(before[`poll ${polls}`]);
      return { answered: [...statuses].map(([id, status]) => ({ id, status })), nowMs: ms };
    }
    if (step.do === 'command') {
      const line = `${step.nodes.join()}: ${formatCommand(step.command)}`;
      commands.push(line);
      change(before[line]);
      return step.nodes.map((id) => obey(id, step.command, line));
    }
    if (step.do === 'kill') {
      commands.push(`${step.node}: kill`);
      statuses.delete(step.node);
    } else ms += step.ms;
    return null;
  }

  const steps = start({
    draw(node, answered) {
      drawn = nextEpochNumber(answered, drawn);
      return { number: drawn, disk: diskOf(node) };
    },
    isCancelled: () => false,
    onWaiting() {},
  });
  let next = steps.next(null);
  while (!next.done) next = steps.next(take(next.value));
  return { ...next.value, commands, ms };
}

function formatCommand(command: OperatorCommand): string {
  if (command.kind === 'hold-writes') return command.forMs > 0 ? 'hold writes' : 'release writes';
  if (command.kind === 'promise') return `promise ${formatEpoch(command.epoch)}`;
  if (command.kind !== 'promote') return command.kind;
  const voters = command.imposedVoters ? `, voters ${command.imposedVoters.map(diskName).join()}` : '';
  return `promote ${formatEpoch(command.epoch)}${voters}${'settings' in command ? ', settings' : ''}`;
}
