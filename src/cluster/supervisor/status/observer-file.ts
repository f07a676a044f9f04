/**
 * Saves the memory of the mode's observer, the code that derives lag and lost writes from the probes, in `observed.json`.
 *
 * For example, a failover has dropped three writes, and no disk has them any more. Only the observer remembers them. Without
 * this file, `down --keep` and `up` would hide that loss. The file is saved each second and at `down`. Only `reset` voids it.
 */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { paths } from '../../state/state-dir.ts';
import { isNewerFormat } from '../../../lib/format-version.ts';
import { tryOr } from '../../../lib/try-or.ts';
import type { RunningCluster } from '../cluster.ts';

type Dependencies = Pick<RunningCluster, 'dir' | 'record' | 'observer' | 'sampler' | 'events'>;

/** A file without `schema` has version 1. */
const schema = 'replab.observed/1';

interface Saved {
  readonly schema?: string;
  /** The incarnation of the cluster's data. Each `reset` begins a new one. */
  readonly life: string;
  readonly facts: unknown;
}

/** A supervisor that is killed loses the observations of about this time. */
const saveEveryMs = 1000;

/** Loads the memory of the previous supervisor, and saves it from now on. Returns a function that saves it at once. */
export function keepObserverMemory({ dir, record, observer, sampler, events }: Dependencies): () => void {
  const { memory } = observer;
  if (memory === undefined) return () => {};
  const path = paths.observed(dir);
  const earlier = readSaved(path);
  if (earlier !== null && earlier.life === record.now.life) memory.load(earlier.facts);

  let saved = '';
  let dueMs = 0;
  /** After `pauseMs`, the next round of probes saves again. */
  const save = (pauseMs: number): void => {
    dueMs = performance.now() + pauseMs;
    const text = JSON.stringify({ schema, life: record.now.life, facts: memory.dump() });
    if (text === saved || record.lost() !== null) return;
    try {
      writeFileSync(`${path}.new`, text, { mode: 0o600 });
      renameSync(`${path}.new`, path);
      saved = text;
    } catch {
      // A full disk must not end the cluster. A later round tries again.
    }
  };
  sampler.onRound(() => {
    if (performance.now() >= dueMs) save(saveEveryMs);
  });
  events.subscribe(({ name }) => {
    if (name === 'down') save(Number.POSITIVE_INFINITY);
  });
  return () => save(Number.POSITIVE_INFINITY);
}

/** What the observer of a cluster has saved last. */
export function readObserverMemory(dir: string): unknown {
  return readSaved(paths.observed(dir))?.facts;
}

/** The format of the file if a newer replab has written it, and else null. */
export function findNewerObserverFormat(dir: string): string | null {
  const found = readSaved(paths.observed(dir))?.schema;
  return isNewerFormat(found, schema) ? found : null;
}

function readSaved(path: string): Saved | null {
  return tryOr(() => JSON.parse(readFileSync(path, 'utf8')) as Saved | null, null);
}
