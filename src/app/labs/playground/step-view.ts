import type { NodeId } from '../../../replication/node-id.ts';
import { findFrameBefore, type Frame, type PlayedStep, type Recording } from './recording.ts';
import type { Setup } from './setup.ts';

/** One step of a recording, with the state of the cluster when it begins and when it ends. */
export interface StepView {
  readonly recording: Recording;
  readonly setup: Setup;
  readonly index: number;
  readonly step: PlayedStep;
  readonly before: Frame;
  readonly after: Frame;
  /** The next command came before the cluster was at rest, so `after` may not show all effects of this one. */
  readonly isInterrupted: boolean;
}

export function viewStep(recording: Recording, index: number): StepView {
  const { story, steps } = recording;
  return {
    recording,
    setup: story.setup,
    index,
    step: steps[index]!,
    before: findFrameBefore(recording, index),
    after: findFrameBefore(recording, index + 1),
    isInterrupted: (story.steps[index + 1]?.afterMs ?? null) !== null,
  };
}

/** The nodes that have got a write during the step. */
export function listUpdated({ before, after }: StepView): readonly NodeId[] {
  return Object.keys(after.data).filter((id) => {
    const known = before.data[id]!.log.map(({ at }) => at);
    return after.data[id]!.log.some(({ at, value }) => value !== null && !known.includes(at));
  });
}

/** The faults that the step has healed. */
export function listHealed({ before, after }: StepView): Frame['snapshot']['faults'] {
  return before.snapshot.faults.filter(({ id }) => after.snapshot.faults.every((fault) => fault.id !== id));
}

/** The node that the step kills, starts, isolates or reconnects. Null for any other step. */
export function findSubject(view: StepView): NodeId | null {
  const { command } = view.step;
  if (command.kind === 'kill' || command.kind === 'start') return command.node;
  const faults = command.kind === 'fault' ? [command.fault] : listHealed(view).map(({ params }) => params);
  return faults.length === 1 && faults[0]?.kind === 'isolate' ? faults[0].node : null;
}
