import { nodeOfActor } from '../../actor.ts';
import type { StoredKey } from '../data/stored-key.ts';
import type { HandlerAnswer } from '../data/tools.ts';
import { versionsOfType, collectionsOf } from '../data/views.ts';
import type { MultiLeaderCore } from './core.ts';

/** Runs Yjs or the user's handler, if the value of the key depends on them. */
export function computeValue(
  core: MultiLeaderCore,
  key: string,
  stored: StoredKey,
): HandlerAnswer | undefined {
  const { tools, settings, traffic } = core;
  if (collectionsOf(stored).includes('text'))
    return { value: tools.text.show(versionsOfType(stored, 'text').map(({ value }) => value!)) };
  if (tools.handler === null) return undefined;
  const versions = versionsOfType(stored, null).map(({ value, actor, wall }) => ({
    value: value!,
    node: nodeOfActor(actor),
    region: settings.regions.regionOfActor(actor),
    time: wall,
  }));
  if (versions.length < 2) return undefined;
  const answer = tools.handler(versions, key);
  if (answer.isPostponed) return answer;
  traffic.handlerCalls += 1;
  if (answer.error !== undefined)
    core.traceSome('handler-failed', { key: key.slice(0, 100), error: answer.error });
  return answer;
}
