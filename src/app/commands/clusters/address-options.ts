import { addressSettings, defaultAddressBehaviour, type AddressSettingName } from '../../../model/address.ts';
import { integer, text, UsageError, withCompletion } from '../params.ts';
import { fixed } from '../shared/completes.ts';

/** The options of the cluster address and of the followers' address. Kept data decide those that are absent. */
export const addressOptions = {
  address: defineBehaviour(
    'address',
    'what happens to connections at an old leader: they are reset; they stay, and new ones go there for 10s (or stale:30s); they hear nothing more',
  ),
  'replica-address': defineBehaviour(
    'replica-address',
    'what happens to connections to REPLICA_URL: they are reset; they stay at a promoted follower; they hear nothing more from a dead one',
  ),
  port: integer('N', 'the port of the cluster address; without it, or with 0, any free port', 0, 65_535),
};

function defineBehaviour(name: AddressSettingName, summary: string): ReturnType<typeof text> {
  const setting = addressSettings[name];
  const option = text('close|stale|silent', summary, (given) => {
    if (!setting.accepts(given)) throw new UsageError(setting.forms);
    return given;
  });
  return { ...withCompletion(fixed(...setting.words), option), fallback: defaultAddressBehaviour };
}
