import { chmodSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { installData, type DataInstaller } from '../../../../src/cluster/servers/disks/install-data.ts';
import { tempDir } from '../../../support/until.ts';

/** `install` returns the number of the installer's run from which the new directory stems. */
function setUp() {
  const home = tempDir();
  vi.stubEnv('XDG_CACHE_HOME', home);
  const server = join(home, 'server');
  writeFileSync(server, 'old');
  const installation = { server, version: '1.0', programs: {} };
  let runs = 0;
  const install = async (more: Partial<DataInstaller> = {}): Promise<number> => {
    const data = tempDir();
    const run = async () => {
      mkdirSync(join(data, 'base/empty'), { recursive: true });
      writeFileSync(join(data, 'base/run'), `run ${(runs += 1)}`);
    };
    const { signal } = new AbortController();
    await installData(
      { dir: data, durability: 'full', signal, installation },
      { data, inputs: [], run, ...more },
    );
    expect(readdirSync(join(data, 'base'))).toEqual(['empty', 'run']);
    return Number(readFileSync(join(data, 'base/run'), 'utf8').slice(4));
  };
  return { install, server, cache: join(home, 'replab/data') };
}

test('the installer runs once, and again for other inputs, another server, or a copy that cannot be renewed', async () => {
  const { install, server } = setUp();
  expect(await Promise.all([install(), install()])).toEqual([1, 1]);
  expect(await install()).toBe(1);
  expect(await install({ inputs: ['other'] })).toBe(2);
  expect(await install({ renew: () => null })).toBe(3);
  writeFileSync(server, 'upgraded');
  expect(await install()).toBe(4);
});

test('a node installs by itself if the one that it waits for is killed', async () => {
  const { install } = setUp();
  const both = [install({ run: () => Promise.reject(new Error('killed')) }), install()];
  expect(await Promise.allSettled(both)).toMatchObject([{ status: 'rejected' }, { value: 1 }]);
});

test('a damaged image is replaced', async () => {
  const { install, cache } = setUp();
  await install();
  const file = join(cache, readdirSync(cache)[0]!);
  writeFileSync(file, readFileSync(file, 'latin1').replace('run 1', 'run 9'), 'latin1');
  expect([await install(), await install()]).toEqual([2, 2]);
  writeFileSync(file, '');
  expect(await install()).toBe(3);
});

test('a cache that is open to others, or cannot be created, is not used, and the log says why', async () => {
  const { install, cache, server } = setUp();
  const log = vi.spyOn(console, 'error').mockReturnValue();
  onTestFinished(() => log.mockRestore());
  await install();
  chmodSync(cache, 0o777);
  expect(await install()).toBe(2);
  vi.stubEnv('XDG_CACHE_HOME', server);
  expect(await install()).toBe(3);
  expect(log.mock.calls.join()).toMatch(/Other users may enter it.*not cached/);
});

test('the cache keeps six files', async () => {
  const { install, cache } = setUp();
  for (const input of 'abcdefg') await install({ inputs: [input] });
  expect(readdirSync(cache)).toHaveLength(6);
  expect(await install({ inputs: ['g'] })).toBe(7);
});
