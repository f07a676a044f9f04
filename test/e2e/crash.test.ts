import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { read } from '../house/sources.ts';
import { root } from '../support/root.ts';
import { tempDir } from '../support/until.ts';
import { shell } from './replab.ts';

/** The environment in which a function of Node.js throws, in the process that starts with `entry`, or in a `thread`. */
function plant(entry: string, owner: string, method: string): Record<string, string> {
  const file = join(tempDir(), 'plant.cjs');
  const thrower = `${owner}.${method} = () => { throw new TypeError('planted'); }`;
  writeFileSync(file, `if ((process.argv[1] ?? 'thread').endsWith('${entry}')) ${thrower};`);
  return { NODE_OPTIONS: `-r ${file}` };
}

/** The code in the first line of the source that the text names. */
function codeNamedIn(text: string): string {
  const [, path, line] = /[( ](src\/\S+\.ts):(\d+)/.exec(text) ?? [];
  return path === undefined ? `no line in: ${text}` : read(path).split('\n')[Number(line) - 1]!;
}

const up = ['up', '-c', 'c', '--nodes', '1'];

test('a bug in a command names its source line, and REPLAB_DEBUG=1 adds the stack', async () => {
  const env = { ...plant('replab.js', 'Promise', 'withResolvers'), REPLAB_DEBUG: '1' };
  const { exit, stderr } = await shell().run(up, { env });
  const [error = '', stack = ''] = stderr.split('TypeError: planted\n');
  expect(exit, stderr).toBe(70);
  expect(codeNamedIn(error)).toContain('withResolvers');
  expect(codeNamedIn(stack)).toContain('withResolvers');
  expect(stack).not.toContain('/dist/chunks');
});

test.for([
  ['supervisor.js', 'Promise', 'withResolvers'],
  ['thread', 'require("net")', 'createServer'],
  ['node.cjs', 'require("net")', 'createServer'],
] as const)(
  'a bug at the start of %s names its source line, although the logs are gone',
  async ([entry, owner, method]) => {
    const { exit, stderr } = await shell().run(up, { env: plant(entry, owner, method) });
    expect(exit, stderr).not.toBe(0);
    expect(codeNamedIn(stderr)).toContain(method);
  },
);

test('a bug in a load names its source line in the error and in the log', async () => {
  const state = tempDir();
  const { run } = shell(state);
  await run(up, { env: plant('load.js', 'Promise', 'withResolvers') });
  const { exit, stderr } = await run(['load', 'register', '--background']);
  expect(exit, stderr).toBe(70);
  expect(codeNamedIn(stderr)).toContain('withResolvers');
  expect(codeNamedIn(readFileSync(join(state, 'replab/c/logs/loads.log'), 'utf8'))).toContain(
    'withResolvers',
  );
});

test('a run without a crash reads no source map, although sockets fail and clients leave', async () => {
  const [spy, seen] = [join(tempDir(), 'spy.cjs'), join(tempDir(), 'seen')];
  writeFileSync(
    spy,
    `const fs = require('fs'), { readFileSync } = fs;
    fs.readFileSync = (path, ...rest) => {
      if (/\\.map$|source-lines/.test(path)) fs.appendFileSync('${seen}', process.argv[1] + ' ' + path);
      return readFileSync(path, ...rest);
    };`,
  );
  writeFileSync(seen, '');
  const { run } = shell();
  for (const line of ['up --nodes 2', 'kill n2', 'put x 1', 'wait converged --timeout 200ms', 'down'])
    expect((await run(line.split(' '), { env: { NODE_OPTIONS: `-r ${spy}` } })).exit).toBeOneOf([0, 5]);
  expect(readFileSync(seen, 'utf8')).toBe('');
});

test('a bug in the library names its source line, and the hook for stacks stays that of the user', async () => {
  const script = `
    const { prepareStackTrace } = Error;
    const { Cluster } = await import('./bin/library.mjs');
    Promise.withResolvers = () => { throw new TypeError('planted'); };
    await Cluster.up().catch(({ stack }) => console.log(Error.prepareStackTrace === prepareStackTrace, Cluster.up.name, stack));`;
  const args = ['--input-type=module', '--eval', script];
  const { stdout } = await execa(process.execPath, args, { cwd: root, env: shell().env });
  expect(stdout).toMatch(/^true up TypeError: planted/);
  expect(codeNamedIn(stdout)).toContain('withResolvers');
});
