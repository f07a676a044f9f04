/** The files that a run leaves, so that the learner can find the cause of a failure. */
import { cpSync, existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { readFileEnd } from '../../../cluster/os/file-part.ts';
import { makePrivateDir, paths } from '../../../cluster/state/state-dir.ts';
import { copyRecording } from '../../../cluster/recording/read-recording.ts';
import { escapeInLines } from '../../../lib/controls.ts';
import { tryOr } from '../../../lib/try-or.ts';
import type { NodeId } from '../../../replication/node-id.ts';

const tailBytes = 2000;
const tailLines = 12;
const printedBytes = 32 * 1024 * 1024;
const maxKept = 10;

/** A name with a dot at its start is no cluster. */
export function findChallengesDir(root: string): string {
  return join(root, '.challenges');
}

/** Copies the recording and the logs of the nodes. Each run has its own folder, and only the newest ones stay. */
export function keepEvidence(
  root: string,
  name: string,
  { dir, spec }: Pick<ClusterConnection, 'dir' | 'spec'>,
): string {
  const all = findChallengesDir(root);
  // The name of the cluster ends with random digits.
  const kept = join(all, spec.name.replace('challenge', name));
  makePrivateDir(kept);
  const folders = readdirSync(all, { withFileTypes: true }).flatMap((one) =>
    one.isDirectory() ? join(all, one.name) : [],
  );
  const readTime = (path: string): number => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  for (const old of folders.toSorted((a, b) => readTime(b) - readTime(a)).slice(maxKept))
    rmSync(old, { recursive: true, force: true });
  copyRecording(dir, kept);
  for (const node of spec.nodes) {
    const log = paths.nodeLog(dir, node);
    if (existsSync(log)) cpSync(log, join(kept, `${node}.log`));
  }
  return kept;
}

function readLog(dir: string, node: NodeId, maxBytes: number): string {
  return tryOr(() => readFileEnd(paths.nodeLog(dir, node), 0, maxBytes).bytes.toString(), '');
}

export function formatLog(dir: string, node: NodeId): string {
  return `Standard error of ${node}:\n${escapeInLines(readLog(dir, node, printedBytes)) || '(empty)\n'}`;
}

export function readLogTail(dir: string, node: NodeId): readonly string[] {
  const lines = readLog(dir, node, tailBytes).replaceAll('\t', '  ').split('\n');
  return lines
    .filter((line) => line.trim() !== '' && !line.startsWith('replab ended the program'))
    .slice(-tailLines);
}
