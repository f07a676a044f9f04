import { writeFileSync } from 'node:fs';
import { createConnection, type Socket } from 'node:net';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { createRng } from '../../src/lib/rng.ts';
import { maxKeyBytes, maxValueBytes } from '../../src/replication/requests/limits.ts';
import { longLimit } from '../support/limits.ts';
import { tempDir } from '../support/until.ts';
import { listeners, raw, talk } from './raw.ts';
import { recordIn } from './remains.ts';
import { reusedCluster } from './replab.ts';

const reused = reusedCluster();

interface Addresses {
  readonly nodes: readonly { readonly address: { readonly client: string; readonly direct: string } }[];
}

/** Beginnings of what is said on these ports, and what never is. */
const rng = createRng('garbage');
const garbage: readonly Buffer[] = [
  Buffer.from(Array.from({ length: 50_000 }, () => rng.below(256))),
  Buffer.alloc(300_000, 0xff),
  Buffer.from('POST / HTTP/1.1\r\nHost: example\r\n\r\nSET from-a-page 1\r\n'),
  Buffer.from('*3\r\n$3\r\nSET\r\n$1\r\nx\r\n$99999999999\r\n'),
  Buffer.from('*1000000000\r\n'),
  Buffer.from('{"id":1,"token":"guess","method":"down","params":{"keep":false}}\n'),
  Buffer.from([0xff, 0xff, 0xff, 0xff, 1, 1, 0, 0, 0, 0]),
];
/** Sent and never finished: whoever waits for the rest must not keep others waiting. */
const halves: readonly Buffer[] = [
  Buffer.from('*3\r\n$3\r\nSET\r\n$1\r\nx\r\n$5\r\nha'),
  Buffer.from('{"id":1,"token":"'),
  Buffer.from([0, 0, 1, 0, 1]),
  Buffer.alloc(0),
];

describe('on every socket of a cluster', () => {
  test('garbage, half messages and a wrong token are turned away, and everybody else is served', async () => {
    const { env, ok, say, json } = await reused('--nodes', '2', '--sync', '1');
    await ok('put', 'x', '1');
    const before = recordIn(env, 'c1');
    const { nodes } = await json<Addresses>('status');
    const ports = [
      ...nodes.flatMap(({ address }) => [address.client, address.direct]),
      ...listeners(before.supervisor.pid),
    ];
    const open = ports.flatMap((port) =>
      halves.map((half) => {
        const socket = raw(port);
        socket.write(half);
        return socket;
      }),
    );
    const control = (): Socket => {
      const socket = createConnection(before.socket);
      socket.on('error', () => {});
      return socket;
    };
    open.push(
      ...halves.map((half) => {
        const socket = control();
        socket.write(half);
        return socket;
      }),
    );
    for (const bytes of garbage) {
      for (const port of ports) {
        const socket = raw(port);
        socket.end(bytes);
        socket.resume();
      }
      expect(JSON.parse(await talk(control(), Buffer.concat([bytes, Buffer.from('\n')])))).toMatchObject({
        error: { code: expect.stringMatching(/bad-message|wrong-token/) },
      });
    }
    await ok('put', 'x', '2');
    expect(await ok('get', 'x', '--read', 'n2')).toMatch(/[12]\n/);
    expect(await ok('get', 'from-a-page')).toBe('');
    await ok('wait', 'converged');
    expect(await say(['diff'])).toMatchObject({ exit: 0 });
    for (const socket of open) socket.destroy();
    // All processes still run.
    expect(recordIn(env, 'c1')).toEqual(before);
  });
});

test('keys and values at their bounds are taken, beyond them refused with the bound', async () => {
  const { ok, say } = await reused('--nodes', '2', '--sync', '1');
  await ok('set', `write-timeout=${longLimit}`);
  const file = join(tempDir(), 'value');
  writeFileSync(file, 'v'.repeat(maxValueBytes));
  await ok('put', 'k'.repeat(maxKeyBytes), '--file', file);
  expect(await ok('get', 'k'.repeat(maxKeyBytes), '--read', 'n2')).toHaveLength(maxValueBytes + 1);
  writeFileSync(file, 'v'.repeat(maxValueBytes + 1));
  expect(await say(['put', 'x', '--file', file])).toMatchObject({
    exit: 8,
    stderr: expect.stringMatching(/at most 8 MiB/),
  });
  for (const args of [['put', '1'], ['get'], ['del'], ['incr'], ['cas', 'a', 'b']]) {
    const [command, ...rest] = args as [string, ...string[]];
    expect(await say([command, 'k'.repeat(maxKeyBytes + 1), ...rest])).toMatchObject({
      exit: 8,
      stderr: expect.stringMatching(/A key has at most 64 KiB/),
    });
  }
  expect(await ok('help', 'put')).toMatch(/64 KiB[^]*8 MiB/);
  // More often a script's variable that is not set than a key.
  expect(await say(['put', '', '1'])).toMatchObject({
    exit: 3,
    stderr: expect.stringMatching(/KEY is empty/),
  });
});

test('a node is named twice: it counts once, or that is a mistake', async () => {
  const { ok, say } = await reused('--nodes', '3');
  expect(await ok('kill', 'n2', 'n2,n2')).toMatch(/^n2 killed\nevent \d+\n$/);
  await ok('start', 'n2', 'n2');
  for (const args of [
    ['partition', 'n1,n1/n2'],
    ['partition', 'n1/n1'],
    ['cut', 'n1:n1'],
  ]) {
    expect(await say(args)).toMatchObject({ exit: 3, stderr: expect.stringMatching(/twice|itself/) });
  }
});
