import type { DrillReport } from '../../src/app/programs/drill/result.ts';
import type { shell } from './replab.ts';
import { sendRequest } from './served.ts';

/** The result runs a drill in this shell, and gives its JSON. */
export function drillIn(own: ReturnType<typeof shell>) {
  return async (serve: string, flags: string | readonly string[], probe = sendRequest) => {
    const words = typeof flags === 'string' ? flags.split(' ') : flags;
    const ran = await own.run(['drill', '--json', '--serve', serve, ...words, '--', 'sh', '-c', probe]);
    return { ...(JSON.parse(ran.stdout) as DrillReport), exit: ran.exit };
  };
}
