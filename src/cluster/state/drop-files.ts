/**
 * Stores the *drops* of a cluster: the committed rows that a failover has lost, because the new leader lacked them. For example,
 * `recording/dropped-17.json` has those of the event 17. The files are part of the recording, so they outlast a `reset` and
 * `down --keep`.
 */
import { readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tryOr } from '../../lib/try-or.ts';
import { createUnknownTail, type FailoverDrop } from '../../model/dropped-rows.ts';
import { paths } from './state-dir.ts';

export function saveDrops(dir: string, event: number, drops: readonly FailoverDrop[]): void {
  const path = join(paths.recording(dir), `dropped-${event}.json`);
  writeFileSync(`${path}.new`, JSON.stringify(drops), { mode: 0o600 });
  renameSync(`${path}.new`, path);
}

/** The oldest first. */
export function readSavedDrops(dir: string, afterEvent: number): readonly FailoverDrop[] {
  const names = tryOr(() => readdirSync(paths.recording(dir)), []);
  const drops = names.flatMap((name) => {
    const event = Number(/^dropped-(\d+)\.json$/.exec(name)?.[1] ?? -1);
    return event > afterEvent ? readDropFile(dir, name, event) : [];
  });
  return drops.toSorted((a, b) => a.event - b.event);
}

/** A damaged file gives one drop with unknown rows, so that it does not hide a loss. */
function readDropFile(dir: string, name: string, event: number): readonly FailoverDrop[] {
  const read = tryOr((): unknown => JSON.parse(readFileSync(join(paths.recording(dir), name), 'utf8')), null);
  if (Array.isArray(read) && read.every(isDrop)) return read;
  const damage = createUnknownTail(`the file ${name} is damaged`);
  return [{ ...damage, event, from: null, to: null, acknowledged: 'perhaps' }];
}

function isDrop(value: unknown): value is FailoverDrop {
  const { count, rows } = (value ?? {}) as Partial<FailoverDrop>;
  return typeof count === 'number' && Array.isArray(rows);
}
