import { expect, test } from 'vitest';
import { isEngineInstalled } from './engines/installed.ts';
import { cluster } from './replab.ts';

test.for(['replab', 'postgres', 'redis'])(
  'on %s, a trap hits only a write with --as-app, which is not repeated',
  async (engine, { skip }) => {
    if (engine !== 'replab' && !(await isEngineInstalled(engine))) skip();
    const { ok, say, json } = await cluster('--engine', engine, '--nodes', '1');
    for (const [effect, value] of [
      ['lose-reply', '11'],
      ['lose-request', '1'],
    ] as const) {
      await ok('trap', effect);
      expect(await say(['put', 'x', '1'])).toMatchObject({
        exit: 0,
        stderr: expect.stringContaining('--as-app'),
      });
      const hit = await say(['incr', 'x', '10', '--as-app']);
      expect(hit).toMatchObject({ exit: 9, stderr: expect.stringContaining(`(trap ${effect}) fired`) });
      expect(hit.stderr.match(/\(trap /g)).toHaveLength(1);
      expect(await json('get', 'x')).toMatchObject({ value });
    }
    expect(await say(['put', 'x', '1'])).toMatchObject({ exit: 0, stderr: '' });
  },
);
