/**
 * The caption of a step: one sentence that says what happens, and why, in the words of the chapter. It names the command,
 * and then its most important effect. For `promote n2`, after n1 has acknowledged "lamp" and crashed:
 *
 *     n2 becomes the leader, and the acknowledged "lamp" is lost: n2 never got it.
 *
 * The whole story is recorded before it plays, so the sentence can stand from the beginning of its step.
 */
import { describeFault, describeFaultEnd } from '../../../faults/fault-words.ts';
import { beginSentence, uncapitalize } from '../../../lib/text.ts';
import type { ClientCommand, PlayCommand } from './command.ts';
import { describeEffect } from './explain-effect.ts';
import { explainRequest } from './explain-request.ts';
import { listLeaders } from './frame-facts.ts';
import type { Recording } from './recording.ts';
import { quoteValue } from './reply.ts';
import { listNodes } from './setup.ts';
import { findSubject, listHealed, viewStep, type StepView } from './step-view.ts';

export function explainStep(recording: Recording, index: number): string {
  const view = viewStep(recording, index);
  const { command, reply } = view.step;
  if ('key' in command) return `${beginSentence(explainRequest(view, command))}.`;
  if (reply?.why != null) {
    const isPromotion = command.kind === 'promote' || command.kind === 'failover';
    return isPromotion ? `The promotion is refused: ${uncapitalize(reply.why)}` : reply.why;
  }

  const clauses = [describeCommand(view, command), describeEffect(view)].filter((clause) => clause !== null);
  return `${beginSentence(clauses.join(', and '))}.`;
}

function describeCommand(view: StepView, command: Exclude<PlayCommand, ClientCommand>): string {
  const { recording, setup, step, before } = view;
  const { line, events } = step;
  const nodes = listNodes(setup);
  const subject = findSubject(view);
  switch (command.kind) {
    case 'kill':
      return `${command.node} crashes`;
    case 'start':
      return `${command.node} restarts`;
    case 'promote':
    case 'failover': {
      const promoted = events.find(({ name }) => name === 'promoted')?.node;
      const isForced = command.kind === 'promote' && command.force;
      if (promoted !== undefined)
        return `${promoted} becomes the leader${isForced ? ' without catching up first' : ''}`;
      const isLeading = command.kind === 'promote' && listLeaders(before).includes(command.node);
      return isLeading ? `${command.node} is the leader already` : 'a promotion begins';
    }
    case 'fault':
      if (command.fault.kind === 'skew') return `the clock of ${command.fault.node} is set 45 minutes ahead`;
      return subject === null ? describeFault(line, nodes, []) : `${subject} is cut off`;
    case 'heal': {
      const healed = listHealed(view);
      if (subject !== null) return `${subject} is reconnected`;
      if (healed.length === 1) return describeFaultEnd(healed[0]!.text, nodes, []);
      return healed.length === 0 ? 'there is no fault to heal' : `${healed.length} faults are healed`;
    }
    case 'drop': {
      const { label, from, to } = recording.flights[command.flight]!;
      return `the message ${quoteValue(label)} from ${from} to ${to} is dropped`;
    }
  }
}
