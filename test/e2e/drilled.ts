import type { DrillReport } from '../../src/app/testing/drill/result.ts';
import type { shell } from './replab.ts';
import { sendRequest } from './served.ts';

/**
 * The `--within` of a drill that has to reach its deadline, but only after a probe has passed or a timeout of the server
 * has expired. The test waits for all of it, so `longLimit` would cost too much.
 */
export const lateDeadline = '15s';

/** The result runs a drill in this shell, and gives its JSON. */
export function drillIn(own: ReturnType<typeof shell>) {
  return async (serve: string, flags: string | readonly string[], probe = sendRequest) => {
    const words = typeof flags === 'string' ? flags.split(' ') : flags;
    const ran = await own.run(['drill', '--json', '--serve', serve, ...words, '--', 'sh', '-c', probe]);
    return { ...(JSON.parse(ran.stdout) as DrillReport), exit: ran.exit };
  };
}
