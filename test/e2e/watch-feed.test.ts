import { execaSync } from 'execa';
import { expect, test } from 'vitest';
import { withCluster } from '../../src/app/commands/shared/with-cluster.ts';
import { follow } from '../../src/app/watch/feed.ts';
import { bin, cluster } from './replab.ts';

test.for([[['down']], [['down --keep']], [['down', 'up --nodes 1']]])(
  'a screen that is suspended during %j ends without an error',
  async ([lines]) => {
    const { env } = await cluster('--nodes', '1');
    await withCluster({ cluster: null, root: `${env['XDG_STATE_HOME']}/replab` }, async (open) => {
      const ignore = () => {};
      const listener = { event: ignore, snapshot: ignore, silent: ignore };
      const feed = follow(open, await open.freshSnapshot(), 250, listener);
      // While these calls block, the connection reads nothing, as after Ctrl-Z.
      for (const line of lines)
        execaSync(process.execPath, [bin, ...line.split(' ')], { env, extendEnv: false });
      // A write to the closed socket destroys it, together with the unread replies that end the streams.
      const request = open.request('hello', {});
      await Promise.all([
        expect(request).rejects.toMatchObject({ code: 'supervisor-gone' }),
        expect(feed).resolves.toBeUndefined(),
      ]);
    });
  },
);
