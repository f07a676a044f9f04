/**
 * The policies that resolve a conflict between concurrent writes. If a key has the versions "Oslo" and "Lima", then
 * `lww-hlc` shows the later one, `merge` shows "Lima/Oslo", and `record` shows both. A policy only decides what reads show,
 * and never makes a write, so replicas with the same versions agree.
 */
import { compareText } from '../../../lib/text.ts';
import type { ActorId } from '../../causality/actor.ts';
import { compareDots, type KeyVersion } from './change.ts';

export interface ConflictRules {
  readonly policy: PolicyName;
  /** A leader picks and stores the winner as each change arrives, so replicas can diverge. */
  readonly isEager: boolean;
  /** The rank of the actor's region in the order of regions. */
  rankOf(actor: ActorId): number;
}

/** `replab check` derives the guarantees of a cluster from these fields. */
interface ConflictPolicy {
  /** How it resolves a conflict, as a clause. */
  readonly summary: string;
  /** The last version in this order wins. Dots decide a tie. */
  order?(a: KeyVersion, b: KeyVersion, rules: ConflictRules): number;
  /** The timestamp that the order compares, in milliseconds since 1970. */
  timeOf?(version: KeyVersion): number;
  /** The order alone decides, so a write can lose even against an earlier write that it has seen. */
  readonly ignoresCauses?: true;
  /** In this order, each write comes after all its causes. */
  readonly followsCauses?: true;
  readonly usesHandler?: true;
  /** Reads show all values with a context, and writes replace what their context covers. */
  readonly showsAll?: true;
  /** Makes one value of several, which come in the same order on all replicas. */
  combine?(values: readonly string[]): string;
}

type Method = 'order' | 'combine' | 'usesHandler' | 'showsAll';

/** Makes the compiler check that a policy has exactly one of the four methods. */
type PolicyWithOneMethod = {
  [Chosen in Method]: ConflictPolicy &
    Required<Pick<ConflictPolicy, Chosen>> &
    Partial<Record<Exclude<Method, Chosen>, never>>;
}[Method];

export const conflictPolicies = {
  'lww-hlc': {
    summary: 'the last write by the hybrid clock wins',
    order: (a, b) => a.stamp - b.stamp,
    timeOf: ({ stamp }) => stamp / 1000,
    followsCauses: true,
  },
  'lww-wall': {
    summary: 'the last write by the wall clock wins',
    order: (a, b) => a.wall - b.wall,
    timeOf: ({ wall }) => wall,
    ignoresCauses: true,
  },
  priority: {
    summary: 'the leader with the highest priority wins',
    order: (a, b, { rankOf }) => rankOf(a.actor) - rankOf(b.actor),
  },
  merge: {
    summary: 'the values are sorted and joined with "/"',
    combine: (values) => [...new Set(values)].toSorted(compareText).join('/'),
  },
  record: { summary: 'reads show all values, until a write replaces them', showsAll: true },
  custom: { summary: 'the handler decides', usesHandler: true },
} as const satisfies Record<string, PolicyWithOneMethod>;

export type PolicyName = keyof typeof conflictPolicies;

export function conflictPolicyOf(name: PolicyName): ConflictPolicy {
  return conflictPolicies[name];
}

/** The last version in the policy's `order`, which the policy must have. */
export function pickWinner(versions: readonly KeyVersion[], rules: ConflictRules): KeyVersion {
  const order = conflictPolicyOf(rules.policy).order!;
  return versions.reduce((best, version) =>
    (order(version, best, rules) || compareDots(version, best)) > 0 ? version : best,
  );
}
