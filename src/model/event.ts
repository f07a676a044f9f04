import type { NodeId } from '../replication/node-id.ts';

/**
 * One line of a cluster's event log. `seq` counts from 1 and never repeats in the life of the cluster. Each command
 * that changes something answers with the `seq` of its event. `tMs` is the time since `up`. `node` is the node that the
 * event is about, or null.
 */
export interface ClusterEvent {
  readonly seq: number;
  readonly tMs: number;
  readonly node: NodeId | null;
  readonly name: string;
  readonly fields: Readonly<Record<string, string | number | boolean | null>>;
}

/** The events that end the process of a node, each with the word for the node's state afterwards. */
export const processEndings: Readonly<Record<string, string>> = {
  killed: 'killed',
  stopped: 'stopped',
  exited: 'crashed',
};
