import type { Checker } from '../../verify/checkers/checker.ts';
import { checkers } from '../../verify/checkers/checkers.ts';
import { reasonNotApplicable } from '../../verify/checkers/judge.ts';
import type { SubjectKind } from '../../verify/checkers/subject.ts';
import type { Workload } from '../../verify/workloads/workload.ts';

/**
 * The properties (claims) that a load's history is checked for, such as `read-your-writes`: those of all checkers that apply
 * to the type of its keys, except those that the workload excludes. `model` is that type, which differs if a register can
 * have siblings.
 */
export function claimsOf(
  { excluded, ...workload }: Workload,
  model: SubjectKind = workload.model,
): readonly Checker['name'][] {
  return checkers
    .filter((checker) => reasonNotApplicable(checker, { kind: model, transactional: false }) === null)
    .flatMap(({ name }) => (excluded.includes(name) ? [] : [name]));
}
