import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import { auditData } from '../../../../src/node/store/audit.ts';
import { schemaVersion } from '../../../../src/node/store/database.ts';
import { findOlderFiles, migrateDisk, migrateFile } from '../../../../src/node/store/migrations/migrate.ts';
import { migrationSteps } from '../../../../src/node/store/migrations/steps.ts';
import { defaultLogFormat } from '../../../../src/replication/log/log-kinds.ts';
import { unpack } from '../../../releases/stored/archive.ts';
import { root } from '../../../support/root.ts';
import { tempDir } from '../../../support/until.ts';
import { disk } from '../kit.ts';
import { openStore } from '../open-store.ts';

const stored = await unpack(join(root, 'test/releases/f0f1354'), 'keys', tempDir());

function copyOf(dir: string) {
  const copy = tempDir();
  cpSync(dir, copy, { recursive: true });
  return copy;
}

const oldDisk = (path = 'n1/disk-1') => copyOf(join(stored, 'replab/keys/nodes', path));

function query(file: string, statement: string) {
  const sql = new DatabaseSync(file);
  const rows = sql.prepare(statement).all();
  sql.close();
  return rows;
}

const definitionsOf = (file: string) =>
  query(file, 'select sql from sqlite_schema where sql not null order by name').map(({ sql }) =>
    String(sql).replaceAll(/["\s]/g, ''),
  );

const rowsOf = (file: string) =>
  query(file, `select name from sqlite_schema where type = 'table'`).map(({ name }) =>
    query(file, `select * from ${String(name)}`),
  );

function audit(dir: string) {
  const steps = auditData(join(dir, 'data.db'), defaultLogFormat);
  for (let step = steps.next(); ; step = steps.next()) if (step.done === true) return step.value;
}

test('the steps lead from the schema of the first release to that of today', () => {
  expect([3, ...migrationSteps.map(({ to }) => to)]).toEqual([
    ...migrationSteps.map(({ from }) => from),
    schemaVersion,
  ]);
});

// The tables of the saved disk are only in its WAL.
test.for(['n1/disk-1', 'n3/saved/Before'])(
  '%s gets the tables of a new disk, and passes the audit',
  (path) => {
    const [old, fresh] = [oldDisk(path), tempDir()];
    openStore({ dir: fresh, cluster: 'c1', disk, durability: 'normal' }).close();
    expect(findOlderFiles(old)).toHaveLength(3);
    migrateDisk(old);
    expect(findOlderFiles(old)).toEqual([]);
    for (const name of ['node.db', 'data.db'])
      expect(definitionsOf(join(old, name))).toEqual(definitionsOf(join(fresh, name)));
    expect(audit(old)).toBeNull();
  },
);

test.for(['node.db', 'data.db'])('%s keeps its old content until the migration is complete', (name) => {
  const dir = oldDisk();
  const before = rowsOf(join(dir, name));
  // A copy of the files is what SIGKILL would leave.
  const killed = Array.from(migrateFile(join(dir, name)), () => rowsOf(join(copyOf(dir), name)));
  expect(killed).not.toEqual([]);
  for (const rows of killed) expect(rows).toEqual(before);
});

test('an entry that was damaged before the migration does not become a valid one', () => {
  const dir = oldDisk();
  query(join(dir, 'data.db'), `update log set body = replace(body, 'newest', 'oldest')`);
  migrateDisk(dir);
  expect(audit(dir)).toContain('is damaged');
});
