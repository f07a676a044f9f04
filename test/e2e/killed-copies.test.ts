import { expect, test } from 'vitest';
import { openResp } from '../../src/cluster/servers/drivers/resp-connection.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { longLimitMs } from '../support/limits.ts';
import { until } from '../support/until.ts';
import { cluster } from './replab.ts';

interface Status {
  readonly nodes: readonly { readonly copy: { readonly bytes: number } | null }[];
}

test('snapshots survive repeated SIGKILL of receiver and sender, under load', async () => {
  const { ok, json, say, password } = await cluster('--sync', '1', '--log-keep', '20KB');
  const value = 'x'.repeat(20_000);
  const leader = openResp((await json<Snapshot>('status')).nodes[0]!.address.direct!, password());
  for (let i = 0; i < 100; i += 1)
    expect(await leader.ask(['SET', `k${i}`, value], longLimitMs)).toMatchObject({ value: { text: 'OK' } });
  leader.close();
  await ok('load', 'set', '--background', '--rate', '30/s');
  await ok('kill', 'n3', '--wipe');
  // A whole copy would take 40 s on this link, so each kill hits one that has begun and not ended.
  await ok('link', 'n1:n3', '--bandwidth', '50KB/s', '--lane', 'bulk');
  await ok('start', 'n3');
  for (const victim of ['n3', 'n1', 'n3', 'n1']) {
    await until(
      'n3 has a part of a snapshot',
      async () => (await json<Status>('status')).nodes[2]!.copy?.bytes,
    );
    expect((await say(['get', 'k0', '--read', 'n3'])).stderr).toContain('n3 has no data yet');
    await ok('kill', victim);
    await restartUntilSnapshot(victim);
  }
  await ok('heal');
  // At full speed a kill lands anywhere: in the copy, in the install, or while the node catches up.
  for (const victim of ['n3', 'n1']) {
    await ok('kill', 'n3', '--wipe');
    await restartUntilSnapshot('n3');
    await ok('kill', victim);
    await ok('start', victim);
    await ok('wait', 'caught-up');
    expect(await ok('get', 'k99', '--read', 'n3')).toBe(`${value}\n`);
  }
  await ok('load', 'stop');
  await ok('check', 'l1');
  // A node audits its files when it starts, and does not count as converged before that.
  await ok('kill', 'n3');
  await ok('start', 'n3');
  await ok('wait', 'converged');
  await ok('diff');

  async function restartUntilSnapshot(node: string): Promise<void> {
    const listTaken = (): Promise<string> => ok('events', '--name', 'snapshot-taken', '--json');
    const countTaken = async (): Promise<number> => (await listTaken()).split('"snapshot-taken"').length;
    const before = await countTaken();
    await ok('start', node);
    await until('n1 takes another snapshot', async () => (await countTaken()) > before);
  }
});
