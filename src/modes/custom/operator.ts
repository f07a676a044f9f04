import { ReplabError } from '../../cluster/control/errors/errors.ts';
import type { ClusterOperator, OperatorDependencies } from '../../cluster/supervisor/operator.ts';
import { refuseMembers } from '../refuse-members.ts';

/** The user's program decides everything itself, so an operator can only start and end it. */
export function createCustomOperator(dependencies: OperatorDependencies): ClusterOperator {
  const refuse = (detail: string, advice: string): Promise<never> =>
    Promise.reject(new ReplabError('unsupported', { cluster: dependencies.spec.name, detail, advice }));
  return {
    setUp: () => Promise.resolve([]),
    set: () => refuse('replab has no settings for your program', 'Give it arguments in `up --program`.'),
    promote: () => refuse('Only your program can choose its leader', 'Kill the leader, or cut it off.'),
    repair: () =>
      refuse(
        'Only your program can repair its copies',
        `\`replab diff -c ${dependencies.spec.name}\` compares the values that it has printed.`,
      ),
    members: refuseMembers(dependencies),
  };
}
