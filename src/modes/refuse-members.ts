import { ReplabError } from '../cluster/control/errors/errors.ts';
import type { MemberOperator, OperatorDependencies } from '../cluster/supervisor/operator.ts';

/** `node add` and `node rm` for servers whose set of nodes is fixed. */
export function refuseMembers({ spec, kind }: OperatorDependencies): MemberOperator {
  const detail = `On ${kind.engine.title}, replab cannot change the nodes of a cluster`;
  const advice = 'Start a new cluster with another --nodes.';
  const refuse = (): Promise<never> =>
    Promise.reject(new ReplabError('unsupported', { cluster: spec.name, detail, advice }));
  return { findSource: refuse, release: refuse };
}
