import type { Rng } from '../../../lib/rng.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { OperatorCommand } from '../../../replication/protocol.ts';
import type { Outcome } from '../../../replication/request.ts';
import type { SimNode } from '../node.ts';
import { drawMs, type Range } from '../scheduler.ts';
import type { World } from '../world.ts';

export const controlMs: Range = [1, 25];
const answerWithinMs = 3000;

interface ControlChannel {
  readonly world: World;
  readonly rng: Rng;
}

/** Sends a command to several nodes. The outcome is null for a node that dies first or takes too long. */
export function commandNodes(
  channel: ControlChannel,
  nodes: readonly NodeId[],
  command: OperatorCommand,
  answer: (outcomes: readonly (Outcome | null)[]) => void,
): void {
  const outcomes = new Map<NodeId, Outcome | null>();
  for (const node of nodes) {
    commandNode(channel, channel.world.node(node), command, (outcome) => {
      outcomes.set(node, outcome);
      if (outcomes.size === nodes.length) answer(nodes.map((one) => outcomes.get(one)!));
    });
  }
}

function commandNode(
  { world, rng }: ControlChannel,
  node: SimNode,
  command: OperatorCommand,
  answer: (outcome: Outcome | null) => void,
): void {
  let open = true;
  const done = (outcome: Outcome | null): void => {
    if (!open) return;
    open = false;
    if (outcome?.type === 'refused') world.note(`${node.id} refuses: ${outcome.detail ?? outcome.code}`);
    answer(outcome);
  };
  const { process } = node;
  const id = world.expectReply(node.id, done);
  world.clock.after(drawMs(rng, controlMs), () => {
    if (process !== null && node.process === process) node.operate(id, command);
    else done(null);
  });
  world.clock.after(answerWithinMs, () => done(null));
}
