/**
 * Keeps `--init` honest on kept data, into which it loads nothing. After `down --keep` and an edit of schema.sql, the tests of
 * `run --init schema.sql` would pass on the old schema. So a cluster stores a hash of the files that it has loaded, and a later
 * start with other files is refused.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tryOr } from '../../lib/try-or.ts';
import { ReplabError, stateFileError } from '../control/errors/errors.ts';
import type { ClusterRecord } from '../state/cluster-record.ts';
import { findOtherVersion } from '../state/same-version.ts';
import { paths } from '../state/state-dir.ts';
import type { DumpText } from './dumps/contract.ts';

export interface InitIdentity {
  readonly hash: string;
  /** The paths of the files. */
  readonly sources: readonly string[];
}

const pieceBytes = 2 ** 20;

/** Only the texts and their order count, so a file may move. */
export function hashInitFiles(texts: readonly DumpText[]): string {
  const hash = createHash('sha256');
  for (const text of texts) {
    hash.update(`${text.length}\n`);
    for (let at = 0; at < text.length; at += pieceBytes)
      hash.update(text.read(at, at + pieceBytes), 'latin1');
  }
  return hash.digest('hex');
}

/** Call it once the baseline is saved, so that a start that was killed during the load leaves no hash. */
export function saveInitHash(dir: string, hash: string): void {
  try {
    writeFileSync(paths.initHash(dir), hash, { mode: 0o600 });
  } catch (error) {
    throw stateFileError(paths.initHash(dir), error);
  }
}

/** Throws `init-changed` unless the data come from these files. */
export function requireSameInit(kept: ClusterRecord, dir: string, { hash, sources }: InitIdentity): void {
  if (!existsSync(paths.initHash(dir)) && predateOlderData(sources, kept, dir)) saveInitHash(dir, hash);
  const saved = tryOr(() => readFileSync(paths.initHash(dir), 'utf8'), null);
  if (saved === hash) return;
  throw new ReplabError('init-changed', { cluster: kept.spec.name, isRecorded: saved !== null });
}

/**
 * The data of releases up to 0.6.0 have no hash. They get one if they have a baseline, which shows that their load was complete,
 * and if no file has been modified since the cluster was created, together with its lock file.
 */
function predateOlderData(sources: readonly string[], kept: ClusterRecord, dir: string): boolean {
  if (kept.baseline === undefined || findOtherVersion(kept) === null) return false;
  const modifiedMs = (path: string): number => tryOr(() => statSync(path).mtimeMs, NaN);
  const createdMs = modifiedMs(paths.lock(dir));
  return sources.every((path) => modifiedMs(path) <= createdMs);
}
