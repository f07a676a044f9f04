import { expect, test } from 'vitest';
import { shell } from './replab.ts';

test('the summary keeps what happened before a reset, and takes the reset for no fault', async () => {
  const steps = ['isolate n1', 'put x 1', 'kill n1', 'failover', 'reset'].map((line) => `replab ${line}`);
  const { stderr } = await shell().run(['run', '--nodes', '2', '--', 'sh', '-c', steps.join(' && ')]);
  expect(stderr).toContain('isolate n1, kill n1, failover to n2, with 1 reset of the data\n');
  expect(stderr).toMatch(/not possible for \S+: no leader\n/);
  expect(stderr).toContain(' 1 to single nodes or Sentinels');
  expect(stderr).toMatch(/1 committed change\n +set x 1\n/);
});

test('the summary names a reader that stayed at the leader, and blames no address that nobody used', async () => {
  const program = `
    const { hostname, port } = new URL(process.env.REPLICA_URL);
    const socket = net.connect(port, hostname).once('data', () => {
      child_process.execSync('replab switchover && replab wait caught-up');
      socket.destroy();
    });
    socket.write('PING\\r\\n');`;
  const options = ['--nodes', '2', '--address', 'stale', '--replica-address', 'stale'];
  const { stderr } = await shell().run(['run', ...options, '--', process.execPath, '-e', program]);
  expect(stderr).toMatch(/0 to the cluster address, 1 to the followers\n +1 reader stayed at the leader/);
  expect(stderr).not.toContain('old leader');
});
