import type { Operation } from '../../history/operation.ts';
import { formatValue } from '../../history/value.ts';
import { byKey, type Subject, type TakenStep } from '../subject.ts';
import { entry } from '../walk.ts';
import { isUnknown, withoutUnseen } from '../linearizability/unseen.ts';

/** An operation, with its index in the order of its session. */
export interface ChainNode extends TakenStep {
  readonly node: number;
  readonly chain: number;
  readonly index: number;
  /** Operations of other chains that come directly before it. */
  readonly after: readonly number[];
}

/**
 * Sessions as chains of operations, one after the other. An unknown operation that some read shows ends its chain: it
 * may take effect at any later time, so the next operation of its process begins a new chain. If several processes
 * work in one session, each has its own chains.
 */
export interface Chains {
  readonly nodes: readonly ChainNode[];
  readonly chains: readonly (readonly ChainNode[])[];
}

/** Operations have one step each: see `Checker.transactions`. */
export function chainsOf(subject: Subject): Chains {
  const seen = new Set(
    [...byKey(subject).values()].flatMap((taken) =>
      withoutUnseen(taken, subject.kind, isUnknown)
        .filter(isUnknown)
        .map(({ operation }) => operation),
    ),
  );
  const nodes: ChainNode[] = [];
  const chains: ChainNode[][] = [];
  /** By process: its present chain, and the last operation before a new chain. */
  const open = new Map<number, { chain: number | null; after: number | null }>();
  const sessions = new Map<string, Map<number, ChainNode[]>>();
  for (const operation of subject.operations) {
    const [step] = subject.steps[operation.id]!;
    if (step === undefined || (operation.outcome !== 'ok' && !seen.has(operation))) continue;
    const at = entry(open, operation.process, () => ({ chain: null, after: null }));
    const processes = entry(sessions, operation.session, () => new Map<number, ChainNode[]>());
    const others = lastOfOtherProcesses(processes, operation);
    const after = at.chain === null && at.after !== null ? [at.after, ...others] : others;
    if (at.chain === null) at.chain = chains.push([]) - 1;
    const chain = chains[at.chain]!;
    const node = { operation, step, node: nodes.length, chain: at.chain, index: chain.length, after };
    nodes.push(node);
    chain.push(node);
    entry(processes, operation.process, () => []).push(node);
    if (operation.outcome === 'info') {
      at.after = chain.at(-2)?.node ?? at.after;
      at.chain = null;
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
  return [...processes].flatMap(([process, done]) => {
    if (process === operation.process) return [];
    const last = done.findLast((one) => one.operation.end < operation.start);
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
  const first = formatValue(initial);
  const writers = new Map<string, Map<string, ChainNode>>();
  for (const node of nodes) {
    const { step } = node;
    if (step.kind === 'read') continue;
    const text = formatValue(step.value);
    const known = entry(writers, step.key, () => new Map<string, ChainNode>());
    if (text === first || known.has(text)) return null;
    known.set(text, node);
  }
  return writers;
}
