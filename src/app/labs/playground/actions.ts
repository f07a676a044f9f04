/** What a click on a node or a link offers at one moment, and the story that follows from a choice. */
import { connectivityOf } from '../../../faults/connectivity.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { formatPut, isDrop } from './command.ts';
import { findFrame, isAtRest, type Frame, type Recording } from './recording.ts';
import { findKey, type Step, type Story } from './story.ts';

export interface Action {
  readonly label: string;
  /** The command that it adds to the story. */
  readonly line: string;
}

const fruits = ['apple', 'pear', 'plum', 'fig', 'kiwi', 'lime', 'mango', 'peach', 'grape', 'melon'];

export function listNodeActions({ story, steps }: Recording, frame: Frame, id: NodeId): readonly Action[] {
  const { nodes, faults } = frame.snapshot;
  const { mode } = story.setup;
  const node = nodes.find((view) => view.id === id)!;
  if (node.state !== 'running') return [{ label: 'Start', line: `start ${id}` }];

  // Each write has a new value, so that a read shows which write it has seen.
  const written = steps
    .slice(0, frame.steps)
    .flatMap(({ command }) => (command.kind === 'put' ? command.value : []));
  const value = fruits.find((fruit) => !written.includes(fruit)) ?? `v${written.length + 1}`;
  const key = findKey(story);
  const toggle = (line: string, label: string, undo: string): Action => {
    const fault = faults.find(({ text }) => text === line);
    return fault === undefined ? { label, line } : { label: undo, line: `heal ${fault.id}` };
  };

  const actions = [
    { label: `Write ${value}`, line: formatPut(key, value, id) },
    { label: 'Read', line: `get ${key} --at ${id}` },
    { label: 'Kill', line: `kill ${id}` },
    toggle(`isolate ${id}`, 'Isolate', 'Reconnect'),
  ];
  if (mode === 'multi-leader')
    actions.push(toggle(`skew ${id} --offset 45m`, 'Set its clock ahead', 'Correct its clock'));
  if (mode === 'single-leader' && node.role !== 'leader')
    actions.push(
      { label: 'Promote', line: `promote ${id}` },
      { label: 'Promote by force', line: `promote ${id} --force` },
    );
  return actions;
}

export interface LinkState {
  /** The ids of the faults that cut it, and of those that slow it. */
  readonly cuts: readonly string[];
  readonly delays: readonly string[];
  /** The one direction that is cut, if the other one is not. */
  readonly oneWay: readonly [from: NodeId, to: NodeId] | null;
}

export function readLink({ snapshot }: Frame, a: NodeId, b: NodeId): LinkState {
  const { cutBy, slowedBy } = connectivityOf(snapshot);
  const [forward, back] = [cutBy(a, b), cutBy(b, a)];
  const isOneWay = (forward.length === 0) !== (back.length === 0);
  return {
    cuts: [...new Set([...forward, ...back])],
    delays: slowedBy(a, b),
    oneWay: isOneWay ? (forward.length > 0 ? [a, b] : [b, a]) : null,
  };
}

export function listLinkActions(frame: Frame, a: NodeId, b: NodeId): readonly Action[] {
  const { cuts, delays } = readLink(frame, a, b);
  const heal = (ids: readonly string[]): string => `heal ${ids.join(' ')}`;
  // The end of an isolation heals other links too, so the label names it.
  const isolation = frame.snapshot.faults.find(
    ({ id, kind }) => kind === 'isolate' && cuts.includes(id),
  )?.params;
  const actions = [
    cuts.length === 0
      ? { label: 'Cut', line: `cut ${a},${b}:${a},${b}` }
      : { label: isolation?.kind === 'isolate' ? `Reconnect ${isolation.node}` : 'Heal', line: heal(cuts) },
    delays.length === 0
      ? { label: 'Slow down', line: `link ${a}:${b} --both --delay 200ms` }
      : { label: 'Speed up', line: heal(delays) },
  ];
  const others = frame.snapshot.faults.length - cuts.length - delays.length;
  return others === 0 ? actions : [...actions, { label: 'Heal all faults', line: 'heal' }];
}

/** The story with a command at this virtual time. The steps that would have come later are discarded. */
export function branchStory(recording: Recording, atMs: number, line: string): Story {
  const { story, steps } = recording;
  const kept = story.steps.slice(0, findFrame(recording, atMs).steps);
  const sinceMs = atMs - (steps[kept.length - 1]?.atMs ?? recording.startMs);
  // Heartbeats travel at rest too, and one can be dropped only before it arrives.
  const canWait = isAtRest(recording, atMs) && !isDrop(line, story.setup);
  const step: Step = { line, afterMs: canWait ? null : Math.floor(sinceMs) };
  return { setup: story.setup, steps: [...kept, step] };
}
