import {
  addressBehaviourForms,
  addressBehaviourWords,
  defaultAddressBehaviour,
  parseAddressBehaviour,
} from '../../../model/address.ts';
import { integer, text, UsageError, withCompletion } from '../params.ts';
import { fixed } from '../shared/completes.ts';

/** The options of the cluster address. Kept data decide those that are absent. */
export const addressOptions = {
  address: {
    ...withCompletion(
      fixed(...addressBehaviourWords),
      text(
        'close|stale|silent',
        'what happens to connections at an old leader: they are reset; they stay, and new ones go there for 10s (or stale:30s); they hear nothing more',
        checkBehaviour,
      ),
    ),
    fallback: defaultAddressBehaviour,
  },
  port: integer('N', 'the port of the cluster address; without it, or with 0, any free port', 0, 65_535),
};

function checkBehaviour(given: string): string {
  if (parseAddressBehaviour(given) === null) throw new UsageError(addressBehaviourForms);
  return given;
}
