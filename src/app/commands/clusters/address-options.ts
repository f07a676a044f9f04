import { addressSettings, defaultAddressBehaviour, type AddressSettingName } from '../../../model/address.ts';
import { integer, text, UsageError, withCompletion } from '../../cli/params.ts';
import { fixed } from '../../cli/completes.ts';

/** The options of the cluster address and of the followers' address. Kept data decide those that are absent. */
export const addressOptions = {
  address: defineBehaviour(
    'address',
    'what connections to the old leader do after a failover: close resets them; stale keeps them, and routes new ones there for 10s (or stale:30s); silent makes them hang; blackhole also drops their packets (Linux)',
  ),
  'replica-address': defineBehaviour(
    'replica-address',
    'what REPLICA_URL connections do when their follower is promoted or dies: close resets them; stale keeps them on a promoted follower; silent makes them hang on a dead one; blackhole also drops their packets (Linux)',
  ),
  port: integer('N', 'the port of the cluster address; if omitted or 0, any free port', 0, 65_535),
};

function defineBehaviour(name: AddressSettingName, summary: string): ReturnType<typeof text> {
  const setting = addressSettings[name];
  const option = text('close|stale|silent|blackhole', summary, (given) => {
    if (!setting.accepts(given)) throw new UsageError(setting.forms);
    return given;
  });
  return { ...withCompletion(fixed(...setting.words), option), fallback: defaultAddressBehaviour };
}
