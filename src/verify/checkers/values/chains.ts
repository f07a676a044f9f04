/**
 * Turns the sessions of a history into *chains*: sequences of operations that take effect one after the other.
 * Sequential and causal consistency use this order in place of real time. If some read shows x = 2, then
 *
 *     write x=1, write x=2 (outcome unknown), read y    gives the chains [write x=1, write x=2] and [read y]
 *
 * The unknown write may take effect at any later time, so it ends its chain, and `read y` only comes after `write x=1`.
 * An unknown operation that no read shows is left out. If several processes work in one session, each has its own
 * chains.
 */
import type { Operation } from '../../history/operation.ts';
import { formatValue } from '../../history/value.ts';
import { byKey, type Subject, type TakenStep } from '../subject.ts';
import { entry } from '../walk.ts';
import { isUnknown, withoutUnseen } from '../linearizability/unseen.ts';

/**
 * An operation. `node` is its index in `Chains.nodes`, `chain` the index of its chain, and `index` its position in that
 * chain.
 */
export interface ChainNode extends TakenStep {
  readonly node: number;
  readonly chain: number;
  readonly index: number;
  /** The nodes of other chains that come directly before it. */
  readonly after: readonly number[];
}

export interface Chains {
  readonly nodes: readonly ChainNode[];
  readonly chains: readonly (readonly ChainNode[])[];
}

/** Each operation of the subject must have only one step, so it takes no transactions. */
export function chainsOf(subject: Subject): Chains {
  const shownUnknown = new Set<Operation>();
  for (const keySteps of byKey(subject).values()) {
    const happened = withoutUnseen(keySteps, subject.kind, isUnknown);
    for (const { operation } of happened.filter(isUnknown)) shownUnknown.add(operation);
  }

  const nodes: ChainNode[] = [];
  const chains: ChainNode[][] = [];
  /** By process: its present chain, or null if that has ended; and the node that its next chain comes after. */
  const cursors = new Map<number, { chain: number | null; after: number | null }>();
  const sessions = new Map<string, Map<number, ChainNode[]>>();
  for (const operation of subject.operations) {
    const [step] = subject.steps[operation.id]!;
    if (step === undefined || (operation.outcome !== 'ok' && !shownUnknown.has(operation))) continue;

    const cursor = entry(cursors, operation.process, () => ({ chain: null, after: null }));
    const processes = entry(sessions, operation.session, () => new Map<number, ChainNode[]>());
    let after = lastOfOtherProcesses(processes, operation);
    if (cursor.chain === null) {
      if (cursor.after !== null) after = [cursor.after, ...after];
      cursor.chain = chains.length;
      chains.push([]);
    }

    const chain = chains[cursor.chain]!;
    const node = { operation, step, node: nodes.length, chain: cursor.chain, index: chain.length, after };
    nodes.push(node);
    chain.push(node);
    entry(processes, operation.process, () => []).push(node);

    if (operation.outcome === 'info') {
      cursor.after = chain.at(-2)?.node ?? cursor.after;
      cursor.chain = null;
    }
  }
  return { nodes, chains };
}

const none: readonly number[] = [];

/** For each other process of the session, its last operation that had ended before. */
function lastOfOtherProcesses(
  processes: ReadonlyMap<number, readonly ChainNode[]>,
  operation: Operation,
): readonly number[] {
  if (processes.size === 1 && processes.has(operation.process)) return none;
  return [...processes].flatMap(([process, ofProcess]) => {
    if (process === operation.process) return [];
    const last = ofProcess.findLast((earlier) => earlier.operation.end < operation.start);
    return last === undefined ? [] : [last.node];
  });
}

/**
 * The write of each value, by key and value. Null: a value was written twice or equals the initial one, so reads do
 * not identify their writes.
 */
export function uniqueWriters(
  { nodes }: Chains,
  initial: Subject['initial'],
): ReadonlyMap<string, ReadonlyMap<string, ChainNode>> | null {
  const initialText = formatValue(initial);
  const writers = new Map<string, Map<string, ChainNode>>();
  for (const node of nodes) {
    const { step } = node;
    if (step.kind === 'read') continue;
    const text = formatValue(step.value);
    const byValue = entry(writers, step.key, () => new Map<string, ChainNode>());
    if (text === initialText || byValue.has(text)) return null;
    byValue.set(text, node);
  }
  return writers;
}
