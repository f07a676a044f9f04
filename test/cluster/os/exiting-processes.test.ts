import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { awaitExiting } from '../../../src/cluster/os/exiting-processes.ts';
import { findListener } from '../../../src/cluster/os/loopback.ts';
import { hasProc } from '../../../src/cluster/os/proc.ts';
import { longLimitMs } from '../../support/limits.ts';

// Linux closes the newest files first, so the 900 sockets delay the close of the listener after that of a connection.
const script = `
  const server = require('net').createServer((socket) => socket.on('data', () => process.kill(process.pid, 'SIGKILL')));
  server.listen(0, '127.0.0.1', () => {
    for (let i = 0; i < 900; i += 1) require('dgram').createSocket('udp4').bind(0, '127.0.0.1');
    setImmediate(() => console.log(String(server.address().port)));
  });`;

test.runIf(hasProc())(
  'the port of a server that is killed during a request is closed after the wait',
  async () => {
    const child = spawn(process.execPath, ['-e', script], { detached: true });
    onTestFinished(() => void child.kill('SIGKILL'));
    const port = Number(await once(child.stdout, 'data'));
    await awaitExiting(child.pid!, longLimitMs);
    const socket = connect({ host: '127.0.0.1', port }).resume();
    socket.write('crash');
    await once(socket, 'close');
    await awaitExiting(child.pid!, longLimitMs);
    expect(await findListener(port)).toBeNull();
  },
);
