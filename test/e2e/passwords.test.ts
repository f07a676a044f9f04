import { join } from 'node:path';
import { expect, test } from 'vitest';
import { isLinux } from '../support/missing.ts';
import { listeners, raw, talk } from './raw.ts';
import { identitiesIn, recordIn } from './remains.ts';
import { cluster } from './replab.ts';

const program = `node '${join(import.meta.dirname, 'fixtures/tricky-node.ts')}'`;
const resp = 'GET x\r\nSET x theirs\r\nQUIT\r\n';
const jsonLines = [
  '{"id":1,"body":{"type":"read","key":"x"}}',
  '{"id":2,"isLook":true}',
  '{"id":3,"body":{"type":"write","key":"x","value":"theirs"}}\n',
].join('\n');

test.runIf(isLinux()).each([
  ['built-in nodes', ['--regions', 'eu,us', '--latency', '1ms'], resp],
  ['nodes of a program', ['--program', program], jsonLines],
])('no port of %s gives or takes data without the password', async (_, flags, requests) => {
  const { env, ok } = await cluster('--nodes', '2', ...flags);
  await ok('put', 'x', 'private');
  const ports = identitiesIn(recordIn(env, 'c1')).flatMap(({ pid }) => listeners(pid));
  expect(ports.length).toBeGreaterThan(8);

  const replies = await Promise.all(ports.map((port) => talk(raw(port), requests)));
  expect(replies.join('').replaceAll(/-NOAUTH.*\r\n|\+OK\r\n/g, '')).toBe('');
  expect(await ok('get', 'x')).toBe('private\n');
});
