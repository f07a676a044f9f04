import { expect, test } from 'vitest';
import { openReplabConnection } from '../../../src/engines/replab/connection.ts';
import { respCommands } from '../../../src/node/process/resp-commands/commands.ts';
import { longLimitMs } from '../../support/limits.ts';
import { anonymousClient, password, respClient } from './resp-client.ts';
import { lonelyLeader } from './scripted-node.ts';

const noAuth = expect.stringMatching(/^-NOAUTH .*`replab url`/);
const wrongPass = expect.stringMatching(/^-WRONGPASS .*`replab url`/);

test('without the password, each command is refused, and none runs', async () => {
  const { clientPort } = await lonelyLeader();
  const stranger = await anonymousClient(clientPort);
  for (const name of [...respCommands.keys(), 'UNKNOWN'])
    if (!['AUTH', 'HELLO', 'QUIT'].includes(name)) expect(await stranger.ask(name, 'x', '1')).toEqual(noAuth);
  expect(await stranger.pipeline('HELLO', 'HELLO 3 SETNAME a')).toEqual([noAuth, noAuth]);
  for (const login of ['AUTH guess', 'AUTH ', `AUTH ann ${password}`, 'HELLO 3 AUTH default guess'])
    expect(await stranger.pipeline(login, 'SET x 1')).toEqual([wrongPass, noAuth]);
  expect(await (await respClient(clientPort)).ask('DBSIZE')).toBe(0);
});

test.each([
  `AUTH ${password}`,
  `auth default ${password}`,
  `AUTH  ${password}`,
  `HELLO 3 AUTH default ${password} SETNAME app`,
  `HELLO 2 SETNAME app AUTH default ${password}`,
])('%s logs in, also for the commands in the same packet', async (login) => {
  const client = await anonymousClient((await lonelyLeader()).clientPort);
  expect((await client.pipeline(login, 'SET x 1', 'GET x')).slice(1)).toEqual(['+OK', '1']);
});

test("a write of replab's own client with a wrong password is known to be refused", async () => {
  const connection = openReplabConnection(`127.0.0.1:${(await lonelyLeader()).clientPort}`, 'guess');
  expect(await connection.ask({ kind: 'put', key: 'x', value: '1' }, {}, longLimitMs)).toMatchObject({
    outcome: { type: 'refused', detail: expect.stringContaining('WRONGPASS') },
  });
});
