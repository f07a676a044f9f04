/**
 * The buttons below the caption, when the last step was refused or has left the cluster stuck. After `kill n1` under manual
 * failover they are "Promote a follower" and "Start n1". Whoever keeps pressing the first one gets a cluster that works.
 */
import type { Action } from './actions.ts';
import { formatPut } from './command.ts';
import { lacksLeader, listBlocked, listDown, listLeaders, listRunning } from './frame-facts.ts';
import type { Frame, PlayedStep, Recording } from './recording.ts';
import { readSetting } from './setup.ts';

const maxButtons = 3;

/** A command, or a setting with which the story plays again. */
export type NextStep =
  | Action
  | { readonly label: string; readonly setting: readonly [name: string, value: string] };

export function listNextSteps({ story, steps, frames }: Recording): readonly NextStep[] {
  const last = steps.at(-1);
  const end = frames.at(-1)!;
  if (last === undefined) return [];

  const { setup } = story;
  const redirect = setup.mode === 'single-leader' ? findRedirect(last, end) : null;
  if (redirect !== null) return [redirect];

  // Without fencing, an old leader never steps down, so no command ends a split brain.
  if (readSetting(setup, 'fencing') === 'off' && listLeaders(end).length > 1)
    return [{ label: 'Replay with fencing', setting: ['fencing', 'on'] }];

  const isBlocked = listRunning(end).length === 0 || listBlocked(setup, end).length > 0;
  const isStuck = lacksLeader(setup, end) || isBlocked || end.snapshot.health.level === 'bad';
  if (!isStuck && !last.isCutShort && last.reply?.type === 'ok') return [];

  const actions: Action[] = [];
  // A failover that was just refused would be refused again.
  const mayPromote = readSetting(setup, 'failover') === 'manual' && last.command.kind !== 'failover';
  if (lacksLeader(setup, end) && mayPromote) actions.push({ label: 'Promote a follower', line: 'failover' });
  actions.push(...listRepairs(end));
  // A request can fail just after a heal, before the nodes have heard from each other again.
  if (actions.length === 0 && !isStuck && last.reply?.type !== 'ok' && 'key' in last.command)
    actions.push({ label: 'Try again', line: last.line });
  return actions.slice(0, maxButtons);
}

/** A write that a follower has refused, once more at the leader. */
function findRedirect({ command, node, reply }: PlayedStep, end: Frame): Action | null {
  const [leader] = listLeaders(end);
  if (command.kind !== 'put' || reply?.type !== 'refused' || leader === undefined || leader === node)
    return null;
  return { label: `Write at the leader ${leader}`, line: formatPut(command.key, command.value!, leader) };
}

/** Ends the faults of the network, and starts the nodes that are down. */
function listRepairs(end: Frame): readonly Action[] {
  const repairs = listDown(end).map((id) => ({ label: `Start ${id}`, line: `start ${id}` }));
  const faults = end.snapshot.faults.filter(({ kind }) => kind !== 'skew');
  if (faults.length === 0) return repairs;

  const { params } = faults[0]!;
  const label =
    faults.length === 1 && params?.kind === 'isolate' ? `Reconnect ${params.node}` : 'Heal the network';
  return [{ label, line: `heal ${faults.map(({ id }) => id).join(' ')}` }, ...repairs];
}
