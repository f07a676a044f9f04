/**
 * Brings the files of a disk to today's schema. SQLite's `user_version` is the schema of a file: one with 3 gets the steps
 * from 3 to 6 and from 6 to 7. After a kill, some files may be old and some new, and the next run does the rest. No node may
 * have the disk open.
 */
import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { applicationId, otherSchema, readHeaderField, schemaVersion } from '../database.ts';
import { isDataFileName, nodeFileName } from '../disk-names.ts';
import { corruptStore, toStoreError } from '../store-error.ts';
import { readFirstPages } from '../wal-file.ts';
import { migrationSteps } from './steps.ts';
import { tryOr } from '../../../lib/try-or.ts';

/** Offsets in the header of a database (sqlite.org/fileformat2.html, section 1.3). */
const header = { version: 60, application: 68, length: 72 } as const;

/**
 * The files of a disk that may need a migration. Throws `newer-schema`, or `older-schema` if no step fits. It reads the
 * files without SQLite, which would write beside them even in order to read. So the data of a newer replab stay untouched.
 */
export function findOlderFiles(disk: string): readonly string[] {
  // The node that opens a missing or unreadable file reports it.
  const names = tryOr(() => readdirSync(disk), []).filter(
    (name) => name === nodeFileName || isDataFileName(name),
  );
  return names
    .toSorted()
    .map((name) => join(disk, name))
    .filter(mayBeOlder);
}

function mayBeOlder(file: string): boolean {
  // The header is on the first page, of which the WAL may have newer images.
  const versions = tryOr(() => readFirstPages(file, header.length), [])
    .filter((page) => page.readUInt32BE(header.application) === applicationId)
    .map((page) => page.readUInt32BE(header.version));
  const last = versions.at(-1) ?? schemaVersion;
  if (last !== schemaVersion && !migrationSteps.some(({ from }) => from === last))
    throw otherSchema(file, last);

  // The last commit of a WAL may be torn. Only SQLite can tell, so any older version counts.
  return versions.some((version) => version < schemaVersion);
}

/**
 * Runs the steps that a file lacks. They and the new version are one synced transaction: after a kill, a full disk or
 * an end of the iteration, the file is whole, in the old schema or in the new one.
 */
export function* migrateFile(file: string): Generator<void> {
  try {
    using sql = new DatabaseSync(file, { timeout: 5000 });
    sql.exec('pragma synchronous = full; begin immediate');
    for (const step of migrationSteps) {
      if (readHeaderField(sql, 'user_version') !== step.from) continue;
      yield* basename(file) === nodeFileName ? step.nodeFile(sql) : step.dataFile(sql);
      sql.exec(`pragma user_version = ${step.to}`);
    }
    sql.exec('commit');
  } catch (error) {
    throw isOfWrongContent(error) ? corruptStore(file, error.message) : toStoreError(error, file);
  }
}

/** SQLITE_ERROR, as for a table that is missing. */
const sqliteError = 1;

function isOfWrongContent(error: unknown): error is Error {
  return error instanceof SyntaxError || (error as { readonly errcode?: number }).errcode === sqliteError;
}

/** Migrates a disk in one go. */
export function migrateDisk(disk: string): void {
  for (const file of findOlderFiles(disk)) Array.from(migrateFile(file));
}
