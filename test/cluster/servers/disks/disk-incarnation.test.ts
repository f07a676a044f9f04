import { expect, test } from 'vitest';
import {
  readDiskIncarnation,
  requireSameIncarnation,
} from '../../../../src/cluster/servers/disks/disk-incarnation.ts';
import type { ServerNode } from '../../../../src/cluster/servers/server.ts';
import { tempDir } from '../../../support/until.ts';

test('a node starts with the disk of an earlier life only as a part of a reset', async () => {
  const dir = tempDir();
  const start = (life: string, isFirstStart = false) =>
    requireSameIncarnation({
      id: 'n3',
      dir,
      isFirstStart,
      readSetting: () => ({ incarnation: life }),
    } as ServerNode);
  await start('first');
  await start('first');
  await expect(start('second')).rejects.toThrow(/before a reset.*kill n3 --wipe/);
  expect(readDiskIncarnation(dir)).toBe('first');
  await start('second', true);
  expect(readDiskIncarnation(dir)).toBe('second');
});
