import { randomBytes } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { labClusterName, labRunsDir, stateOfRun } from '../../../cluster/state/lab-cluster.ts';
import { labRunRecord } from '../../../cluster/state/lab-dirs.ts';
import { identify, type ProcessIdentity } from '../../../cluster/os/process-identity.ts';
import { stateFileError } from '../../../cluster/control/errors/errors.ts';
import { listClusters, makePrivateDir, paths, removeTree } from '../../../cluster/state/state-dir.ts';
import { copyRecording } from '../../../cluster/recording/read-recording.ts';
import type { Lab } from '../lab.ts';

/** The folder of a run. It contains the state directory of its cluster, and later the artifacts. */
export interface RunDir {
  readonly dir: string;
  readonly cluster: string;
  /** The state directory in this folder. Only commands that name the cluster look here. */
  readonly root: string;
  /** `cluster`, and the other clusters that the lab has started. */
  clusters(): readonly string[];
  /** Copies the recordings, logs and saved results of the clusters into the folder, or into `to`, while they are up. */
  collect(to?: string): void;
  /** The same for a cluster that the lab is about to remove. Its files go to `clusters/NAME.1`, `clusters/NAME.2` and so on. */
  collectFormer(cluster: string): void;
  write(name: string, text: string): void;
  /** Marks the run as over, so that other runs do not remove its folder. */
  keep(): void;
  remove(): void;
}

/** Throws `state-unwritable`, `disk-full`. */
export function makeRunDir(root: string, lab: Lab, about: Readonly<Record<string, unknown>>): RunDir {
  const id = randomBytes(2).toString('hex');
  const stamp = new Date()
    .toISOString()
    .replaceAll(/[-:]|\..*$/g, '')
    .replace('T', '-');
  // A script can have any file name, and a cluster cannot.
  const slug = lab.name
    .toLowerCase()
    .replaceAll(/[^a-z0-9]/g, '-')
    .slice(0, 40);
  const name = `${slug}-${stamp}-${id}`;
  const cluster = labClusterName(slug, id);
  const dir = join(labRunsDir(root), name);
  const record = (where: string, runner: ProcessIdentity | null): void =>
    write(where, labRunRecord, `${JSON.stringify({ ...about, cluster, runner }, null, 2)}\n`);
  // The folder gets its final name only when it has a record of its runner, because other runs remove folders without
  // one.
  const unseen = join(labRunsDir(root), `.${name}`);
  makePrivateDir(stateOfRun(unseen));
  record(unseen, identify(process.pid));
  renameSync(unseen, dir);
  const state = stateOfRun(dir);
  const clusters = (): readonly string[] => [
    ...new Set([cluster, ...listClusters(state).map((one) => one.name)]),
  ];
  let formers = 0;
  return {
    dir,
    cluster,
    clusters,
    root: state,
    write: (file, text) => write(dir, file, text),
    collect(to = dir) {
      for (const one of clusters())
        copyCluster(join(state, one), one === cluster ? to : join(to, 'clusters', one));
    },
    collectFormer(one) {
      formers += 1;
      copyCluster(join(state, one), join(dir, 'clusters', `${one}.${formers}`));
    },
    keep: () => record(dir, null),
    remove: () => removeTree(dir),
  };
}

/** Shortens each path in the folder of a run to its last three parts. */
export function hideFolder(text: string, dir: string): string {
  const [before, ...rests] = text.split(dir);
  return [before, ...rests.map((rest) => rest.replace(/^\S*(?=(?:\/[^\s/]+){3})/, ''))].join('…');
}

function write(dir: string, name: string, text: string): void {
  const path = join(dir, name);
  try {
    writeFileSync(path, text, { mode: 0o600 });
  } catch (error) {
    throw stateFileError(path, error);
  }
}

function copyCluster(from: string, to: string): void {
  copyRecording(from, to);
  copy(join(from, 'logs'), join(to, 'logs'));
  copy(paths.saved(from), paths.saved(to));
}

function copy(from: string, to: string): void {
  if (!existsSync(from)) return;
  mkdirSync(join(to, '..'), { recursive: true });
  cpSync(from, to, { recursive: true });
}
