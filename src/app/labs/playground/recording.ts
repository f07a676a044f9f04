import type { Snapshot } from '../../../model/snapshot.ts';
import type { EventName } from '../../../replication/events/event.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { PlayCommand } from './command.ts';
import type { Conflict, NodeData } from './disks.ts';
import type { ClientCall, Reply } from './reply.ts';
import type { Story } from './story.ts';
import type { Flight, Timeout } from './traffic.ts';
import type { Verdicts } from './verdicts.ts';

/** Everything that happens in a story, until the cluster is at rest after its last step. Times are virtual ms. */
export interface Recording {
  readonly story: Story;
  /** The cluster is up and at rest. */
  readonly startMs: number;
  readonly endMs: number;
  readonly steps: readonly PlayedStep[];
  /** One for each change of the cluster, in order. */
  readonly frames: readonly Frame[];
  readonly flights: readonly Flight[];
  readonly timeouts: readonly Timeout[];
  readonly calls: readonly ClientCall[];
}

export interface PlayedStep {
  readonly line: string;
  readonly command: PlayCommand;
  readonly atMs: number;
  /** The node that a client has asked. */
  node: NodeId | null;
  /** Null: no answer had come when the recording ended. */
  reply: (Reply & { readonly atMs: number }) | null;
  /** The events of the nodes until the next step. */
  readonly events: PlayedEvent[];
  /** The last time before the next step at which anything happened. */
  activeUntilMs: number;
  /** The cluster was still busy when the step reached its time limit, as when leaders keep replacing each other. */
  isCutShort: boolean;
}

interface PlayedEvent {
  readonly atMs: number;
  readonly node: NodeId;
  readonly name: EventName;
  readonly text: string;
}

/** The state of the cluster from `atMs` on. */
export interface Frame {
  readonly atMs: number;
  /** The number of steps that have begun. */
  readonly steps: number;
  readonly snapshot: Snapshot;
  readonly data: Readonly<Record<NodeId, NodeData>>;
  readonly verdicts: Verdicts;
  readonly conflicts: readonly Conflict[];
}

export function findFrame({ frames }: Recording, atMs: number): Frame {
  return frames.findLast((frame) => frame.atMs <= atMs) ?? frames[0]!;
}

/** The state of the cluster just before a step. The index after the last step gives the end of the story. */
export function findFrameBefore({ frames }: Recording, index: number): Frame {
  return frames.findLast((frame) => frame.steps <= index)!;
}

/** Null while the client waits. */
export function findReply({ reply }: PlayedStep, atMs: number): PlayedStep['reply'] {
  return reply !== null && reply.atMs <= atMs ? reply : null;
}

/** True if all commands until this time have been answered, and nothing more would happen without another one. */
export function isAtRest(recording: Recording, atMs: number): boolean {
  const begun = recording.steps.slice(0, findFrame(recording, atMs).steps);
  // If a kill came 5 ms after a write, the record of the write does not show what else would have followed.
  const wasInterrupted = (recording.story.steps[begun.length]?.afterMs ?? null) !== null;
  const isAnswered = begun.every((step) => findReply(step, atMs) !== null);
  return !wasInterrupted && isAnswered && atMs >= (begun.at(-1)?.activeUntilMs ?? 0);
}
