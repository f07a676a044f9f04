import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { cleanUpPostgres } from '../../src/engines/postgres/clean-up.ts';
import { locatePgFiles } from '../../src/engines/postgres/data-dir.ts';
import { tempDir } from '../support/until.ts';

const remove = (id: string) => (spawnSync('ipcrm', ['-s', id]).status === 0 ? 'stayed' : 'gone');

/** One process creates a set for each value, and marks it as PostgreSQL does. */
function createSets(inode: number, ...values: number[]) {
  const script = `$key = shift; print $$; for (@ARGV) {
    $set = IPC::Semaphore->new(unpack('l', pack('L', $key += 2)), 17, 03600) or die $!;
    $set->op(16, $_, 0); print ' ', $set->id }`;
  const words = ['-MIPC::Semaphore', '-e', script, ...[inode, ...values].map(String)];
  const [pid, ...ids] = execFileSync('perl', words, { encoding: 'utf8' }).split(' ');
  onTestFinished(() => void ids.map(remove));
  return { pid, ids };
}

test('outside Linux, the semaphores of a killed server go, and those between them stay', async () => {
  const spy = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
  onTestFinished(() => spy.mockRestore());
  const dir = tempDir();
  const { data } = locatePgFiles(dir);
  mkdirSync(data, { recursive: true });
  const { ino } = statSync(data);
  const [own, other] = [createSets(ino - 1, 537, 1, 537), createSets(ino, 537)];
  writeFileSync(join(data, 'postmaster.pid'), `${own.pid}\n`);
  await cleanUpPostgres(dir);
  expect([...own.ids, ...other.ids].map(remove)).toEqual(['gone', 'stayed', 'gone', 'stayed']);
});
