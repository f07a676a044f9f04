import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { listVersionedDirs } from '../../../../src/cluster/servers/process/find-program.ts';
import { tempDir } from '../../../support/until.ts';

test('the folders of versions come newest first', () => {
  const root = tempDir();
  const wanted = ['17', 'db@11.4', 'db@10.11', 'db@10.6'];
  for (const name of [...wanted, 'latest', 'other@12']) mkdirSync(join(root, name));
  expect(listVersionedDirs([`${root}/db@*`, `${root}/*`, `${root}/absent/*`])).toEqual(
    wanted.map((name) => join(root, name, 'bin')),
  );
});
