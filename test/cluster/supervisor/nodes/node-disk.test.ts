import { mkdirSync, readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { paths } from '../../../../src/cluster/state/state-dir.ts';
import { diskOf } from '../../../../src/replication/node-id.ts';
import { removeOtherDisks } from '../../../../src/cluster/supervisor/nodes/node-disk.ts';
import { tempDir } from '../../../support/until.ts';

test('what a supervisor left half done goes; what lies beside the disks of a node and is none stays', async () => {
  const dir = tempDir();
  const nodeDir = paths.nodeDir(dir, 'n1');
  for (const name of ['disk-1', 'disk-2', 'disk-10', 'disk-old', 'disk-2.copy', 'disk-0', 'saved']) {
    mkdirSync(`${nodeDir}/${name}`, { recursive: true });
  }
  for (const name of ['A', 'A.new']) mkdirSync(`${nodeDir}/saved/${name}`);
  await removeOtherDisks(dir, 'n1', diskOf('n1', 2));
  expect(readdirSync(nodeDir).toSorted()).toEqual(['disk-0', 'disk-2', 'disk-2.copy', 'disk-old', 'saved']);
  expect(readdirSync(`${nodeDir}/saved`)).toEqual(['A']);
});
