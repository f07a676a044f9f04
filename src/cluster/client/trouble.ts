/**
 * Diagnoses from a snapshot why a node has failed a request, so that the error can name the cause and its remedy.
 * After a timeout at n1, for example, the result may be "n1 is paused", with the command `replab resume n1`.
 */
import { isClientEndpoint, type LinkEndpoint } from '../../model/link-endpoint.ts';
import { describeSilence, type NodeView, type Snapshot } from '../../model/snapshot.ts';
import { connectivityOf } from '../../faults/connectivity.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { HealthFinding } from '../../replication/status/observer.ts';
import { listFaultsOn } from '../../faults/faults.ts';
import { advise, decodeAdvice, type Advice } from '../../lib/advice.ts';
import type { LeaderFact } from '../control/errors/single-leader-errors.ts';
import type { ErrorFacts, CauseFact, OnlyFacts } from '../control/errors/facts.ts';

/** The reason why a node does not do its part, and the command that ends it. */
export interface Trouble {
  /** As a clause: `n1 is paused`. */
  readonly because: string;
  readonly remedy: Advice;
}

type FoundFact = CauseFact | LeaderFact | 'countsVotes';
export type FoundCause = ErrorFacts<FoundFact>;

/** Returns its argument. It makes the compiler reject a misspelt field also inside a spread, which a return type does not. */
export function checkCause<Given>(facts: OnlyFacts<Given, FoundFact>): FoundCause {
  return facts;
}

/** Why a node does not answer `from`; null if unknown. It checks the process, then the faults, then the replica. */
export function troubleOf(id: NodeId, snapshot: Snapshot, from: LinkEndpoint): Trouble | null {
  const node = snapshot.nodes.find((view) => view.id === id);
  if (node === undefined) return null;
  return processTrouble(node, snapshot) ?? linkTrouble(id, snapshot, from) ?? replicaTrouble(node, snapshot);
}

/** Converts a finding of the supervisor's health check. Null if the finding names no command (`next`) that ends it. */
export function troubleIn({ text, next }: HealthFinding, { cluster }: Snapshot): Trouble | null {
  return next === null ? null : { because: text, remedy: decodeAdvice(next, cluster) };
}

/** The commands that end the chosen findings of all shards. */
export function listRemedies(
  snapshot: Snapshot,
  isChosen: (finding: HealthFinding) => boolean,
): readonly Advice[] {
  const chosen = snapshot.health.shards.flatMap(({ findings }) => findings.filter(isChosen));
  return chosen.flatMap((finding) => troubleIn(finding, snapshot)?.remedy ?? []);
}

/** True if only a change of settings ends the finding. Neither waiting nor starting nodes does. */
export function needsSetting({ next }: HealthFinding): boolean {
  return next !== null && decodeAdvice(next, null).command === 'set';
}

function processTrouble({ id, state, endedBy }: NodeView, { cluster }: Snapshot): Trouble | null {
  switch (state) {
    case 'killed':
      return {
        because: endedBy === null ? `${id} was killed` : `${id} was shut down (${endedBy})`,
        remedy: advise('start', cluster, [id]),
      };
    case 'stopped':
      return { because: `${id} is stopped`, remedy: advise('start', cluster, [id]) };
    case 'paused':
      return { because: `${id} is paused`, remedy: advise('resume', cluster, [id]) };
    case 'starting':
      return { because: `${id} is starting`, remedy: waitUntilRunning(id, cluster) };
    case 'running':
    case 'unknown':
      return null;
  }
}

/** Names the faults on the node's machine together with those on the link, because both can make a node silent. */
function linkTrouble(id: NodeId, snapshot: Snapshot, from: LinkEndpoint): Trouble | null {
  const onLink = isClientEndpoint(from)
    ? snapshot.links.flatMap((link) =>
        link.from === from && link.to === id && link.state !== 'ok' ? link.faults : [],
      )
    : listCuttingFaults(id, from, snapshot);
  const onMachine = faultsOn(id, snapshot, ['limit', 'disk']).map((fault) => fault.id);
  return faultTrouble(
    snapshot.faults.filter((fault) => onLink.includes(fault.id) || onMachine.includes(fault.id)),
    snapshot,
  );
}

/**
 * The fault that keeps a node from using its disk. The disk itself is not damaged then, and works again after the
 * fault.
 */
export function diskTrouble(id: NodeId, snapshot: Snapshot): Trouble | null {
  return faultTrouble(faultsOn(id, snapshot, ['disk']), snapshot);
}

/** The `lag` faults on this node, or with null on any node. Other troubles explain more, so ask for them first. */
export function lagTrouble(id: NodeId | null, snapshot: Snapshot): Trouble | null {
  const lags = snapshot.faults.filter(({ lag }) => lag?.nodes.some((node) => id === null || node === id));
  return faultTrouble(lags, snapshot);
}

function faultsOn(id: NodeId, snapshot: Snapshot, kinds: readonly string[]): Snapshot['faults'] {
  return listFaultsOn(id, snapshot).filter(({ kind }) => kinds.includes(kind));
}

export function faultTrouble(faults: Snapshot['faults'], snapshot: Snapshot): Trouble | null {
  if (faults.length === 0) return null;
  const named = faults.map((fault) => `${fault.id} (${fault.text})`).join(' and ');
  return {
    because: `${named} ${faults.length === 1 ? 'is' : 'are'} in force`,
    remedy: advise(
      'heal',
      snapshot.cluster,
      faults.map(({ id }) => id),
    ),
  };
}

function listCuttingFaults(id: NodeId, other: NodeId, snapshot: Snapshot): readonly string[] {
  const wires = connectivityOf(snapshot);
  return [...wires.cutBy(other, id), ...wires.cutBy(id, other)];
}

function replicaTrouble(node: NodeView, snapshot: Snapshot): Trouble | null {
  const { id, role } = node;
  if (role === null)
    return { because: `${id} ${describeSilence(node)}`, remedy: waitUntilRunning(id, snapshot.cluster) };
  return findingTrouble(id, snapshot);
}

/** The worst finding of the supervisor about the node, if a command ends it. */
export function findingTrouble(id: NodeId, snapshot: Snapshot): Trouble | null {
  const finding = snapshot.health.shards[0]?.findings.find(({ node }) => node === id);
  return finding === undefined ? null : troubleIn(finding, snapshot);
}

function waitUntilRunning(id: NodeId, cluster: string): Advice {
  return advise('wait', cluster, ['running', id]);
}
