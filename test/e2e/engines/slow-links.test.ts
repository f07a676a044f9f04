import { expect, test } from 'vitest';
import { shell } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';

test.skipIf(!(await isEngineInstalled('postgres')))(
  '--lag returns after a reset, a delay beyond the timeout keeps the stream, and a cut ends it',
  async () => {
    const { ok, json } = shell();
    await ok('up', '--engine', 'postgres', '--nodes', '2', '--lag', '1m', '--election-timeout', '400ms');
    await ok('heal');
    await ok('reset');
    await ok('put', 'k', 'late');
    expect(await json('get', 'k', '--read', 'n2')).toMatchObject({ value: null });
    await ok('heal');
    await ok('link', 'n1:n2', '--delay', '2s');
    const before = (await ok('logs', 'n2')).split('due to timeout').length;
    await ok('put', 'k', 'slow');
    await ok('wait', 'caught-up');
    expect((await ok('logs', 'n2')).split('due to timeout')).toHaveLength(before);
    await ok('cut', 'n1:n2');
    expect(await ok('wait', 'suspects', 'n2')).toContain('n2 suspects n1');
    await ok('down');
  },
);
