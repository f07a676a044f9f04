import { existsSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { onlyCluster, recordOrThrow, summarizeClusters } from '../../../cluster/state/attach.ts';
import { readRecord } from '../../../cluster/state/cluster-record.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { labRunsDir, rootOfCluster } from '../../../cluster/state/lab-cluster.ts';
import { listLabDirs } from '../../../cluster/state/lab-dirs.ts';
import { clusterDir, historiesOf } from '../../../cluster/state/state-dir.ts';
import { hasRecording, readRecording } from '../../../cluster/recording/read-recording.ts';
import type { Recording } from '../../../cluster/recording/recording.ts';
import { clusterNamePattern } from '../../../model/spec.ts';
import type { Context } from '../../cli/command.ts';
import { type Candidate, type Completes, wordFrom } from '../../cli/completes.ts';
import { historyFile, isLoadId } from './histories.ts';
import { labPageFile } from '../../report/lab-page.ts';
import { findLabFile, isLab, labNames, ownLabs } from './lab-names.ts';
import { quoteWord } from '../../../lib/shell-words.ts';
import { tryOr } from '../../../lib/try-or.ts';
import { isNamed } from '../../../replication/events/event.ts';

export const runSummary = 'a directory kept by a lab, a cluster name, or a load ID such as l1';

export interface FoundRun {
  /** The folder with the recording. */
  readonly dir: string;
  /** The id of a load; null: the whole run. */
  readonly load: string | null;
}

/**
 * `given` is the folder that a lab has kept, the name of that folder, the name of a cluster, or the id of a load. Null:
 * the cluster of `-c`, or the only one. Throws `no-such-run`, and the errors of a missing cluster or history. `adviseOn` may
 * know what the user meant by a word that names no run.
 */
export function findRun(
  context: Pick<Context, 'root' | 'cluster'>,
  given: string | null,
  adviseOn = (_word: string): string | null => null,
): FoundRun {
  const { root } = context;
  if (given === null || isLoadId(given)) {
    const name = context.cluster ?? findRecordedCluster(root);
    const dir = clusterDir(root, name);
    recordOrThrow(readRecord(dir), name, root);
    if (given !== null) historyFile({ root, cluster: name }, given);
    return { dir, load: given };
  }
  const ofCluster = clusterNamePattern.test(given) ? [clusterDir(rootOfCluster(root, given), given)] : [];
  const dir = [...ofCluster, join(labRunsDir(root), given), given].find(
    (one) =>
      tryOr(() => statSync(one).isDirectory(), false) &&
      (hasRecording(one) || existsSync(join(one, labPageFile))),
  );
  if (dir !== undefined) return { dir, load: null };
  const names = listRuns(root).map(({ word }) => word);
  throw new ReplabError('no-such-run', {
    run: given,
    exists: existsSync(given),
    names: names.slice(-5).join(', '),
    advice: adviseOn(given) ?? adviseOnLab(given, '--keep'),
  });
}

/** Null: the word names no lab. */
export function adviseOnLab(word: string, option: string): string | null {
  const namesLab = labNames(ownLabs()).includes(word) || isLab(word) || isLab(findLabFile('.', word));
  return namesLab ? `That is a lab. Run it: \`replab lab run ${quoteWord(word)} --ci ${option}\`.` : null;
}

function findRecordedCluster(root: string): string {
  try {
    return onlyCluster(root);
  } catch (error) {
    if (!(error instanceof ReplabError) || error.code !== 'no-cluster' || 'lab' in error.facts) throw error;
    throw new ReplabError('no-cluster', { isForRecording: true });
  }
}

export interface OpenRun extends FoundRun {
  readonly recording: Recording;
  /** The time of the load, or of the whole recording. */
  readonly fromMs: number;
  readonly toMs: number;
}

export function openRun({ dir, load }: FoundRun): OpenRun {
  const recording = readRecording(dir);
  const { events, endMs } = recording;
  const findTime = (name: 'load-started' | 'load-stopped'): number | undefined =>
    events.filter(isNamed(name)).find(({ fields }) => fields.id === load)?.tMs;
  return {
    dir,
    load,
    recording,
    fromMs: findTime('load-started') ?? 0,
    toMs: findTime('load-stopped') ?? endMs,
  };
}

function listRuns(root: string): readonly Candidate[] {
  return [
    ...listLabDirs(root)
      .filter(({ state }) => state === 'kept')
      .map(({ dir }) => ({ word: basename(dir), means: 'a kept run of a lab' })),
    ...summarizeClusters(root).map(({ name }) => ({ word: name, means: 'a cluster' })),
  ];
}

export const runWords: Completes = wordFrom(({ root, cluster }) => {
  const name = cluster()?.spec.name;
  const loads = name === undefined ? [] : historiesOf(clusterDir(root, name)).filter(isLoadId);
  return [...loads.map((word) => ({ word, means: 'a load' })), ...listRuns(root)];
});
