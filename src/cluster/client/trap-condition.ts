/**
 * The condition of `replab wait trapped`. A trap is a fault that waits for a commit of the user's program, and then fires, for
 * example by cutting the connection before the reply. The condition holds once every trap has fired.
 */
import { advise } from '../../lib/advice.ts';
import { hasReaderFailed, readerFailure } from '../../model/commit.ts';
import { describeTrapState, listTrapBlindSpots } from '../../model/trap-words.ts';
import { ReplabError } from '../control/errors/errors.ts';
import { unmet, type Condition, type ConditionDefinition } from './condition.ts';

export const trapCondition: ConditionDefinition = {
  summary: 'there is a trap, and every trap has fired',
  create: createTrapped,
  describe: ({ faults }) =>
    faults
      .flatMap(({ id, trap }) => (trap === undefined ? [] : `${id} ${describeTrapState(trap)}`))
      .concat('trapped')
      .join('\n'),
  remedy: ({ cluster }) => advise('faults', cluster),
};

function createTrapped(): Condition {
  // If an armed trap expires, the traps that fired before it must not satisfy the wait.
  const awaited = new Set<string>();
  return ({ faults }) => {
    const traps = new Map(
      faults.flatMap(({ id, trap }) => (trap === undefined ? [] : [[id, trap] as const])),
    );
    for (const [id, { fired, unread }] of traps) {
      // If the proxy could not parse a connection, a commit may have passed unseen.
      if (hasReaderFailed(unread)) throw new ReplabError('reader-failed', { reason: readerFailure });
      if (fired === null) awaited.add(id);
      else awaited.delete(id);
    }

    const [id] = awaited;
    if (id === undefined) return traps.size === 0 ? unmet(null, 'there is no trap') : null;
    const trap = traps.get(id);
    if (trap === undefined) return unmet(null, `the trap ${id} has ended`);
    return unmet(
      null,
      [`the trap ${id} has ${describeTrapState(trap)}`, ...listTrapBlindSpots(trap)].join('; it '),
    );
  };
}
