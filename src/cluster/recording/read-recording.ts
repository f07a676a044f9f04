/**
 * Reads or copies the recording of a cluster: its events, snapshots, histories and messages, from which reports are made.
 *
 * A missing or damaged part is no error. The result has all that can be read, and `gaps` has a sentence for each missing part,
 * such as "The file of events lacks 2 events."
 */
import { chmodSync, copyFileSync, existsSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createSecretHider } from '../../lib/command-secrets.ts';
import { inputLimits } from '../../lib/input-limits.ts';
import type { ClusterEvent } from '../../model/event.ts';
import { exchangesFrames, type ClusterSpec } from '../../model/spec.ts';
import { isSpec, readRecord } from '../state/cluster-record.ts';
import { ReplabError, stateFileError } from '../control/errors/errors.ts';
import { snapshotJournal } from '../state/recording-facts.ts';
import { makePrivateDir, paths } from '../state/state-dir.ts';
import { tooLarge } from '../user-files/read.ts';
import { findJournals, formatRecordingTime, listNames, parseOrNull, readTextOrNull } from './files.ts';
import { readRecordedEvents } from './read-events.ts';
import { readRecordedHistories } from './read-histories.ts';
import { openMessages } from './read-messages.ts';
import { readRecordedSnapshots } from './read-snapshots.ts';
import type { RecordedHistory, Recording } from './recording.ts';
import { readSavedDrops } from '../state/drop-files.ts';
import { isNamed } from '../../replication/events/event.ts';

const aboutSchema = 'replab.recording/1';

/** The contents of about.json. A copy has this file in place of cluster.json, which contains the token and logins. */
interface About extends Pick<Recording, 'spec' | 'version' | 'originMs'> {
  readonly schema: typeof aboutSchema;
}

const aboutPath = (dir: string): string => join(paths.recording(dir), 'about.json');

/**
 * Reads the recording in the directory of a cluster, which may be running, or in a copy from `copyRecording`. Throws
 * `recording-unreadable`, `over-limit`.
 */
export function readRecording(dir: string): Recording {
  if (existsSync(aboutPath(dir))) checkCopySize(dir);
  const about = readAbout(dir);
  if (typeof about === 'string') throw new ReplabError('recording-unreadable', { path: dir, detail: about });
  const { spec, version, originMs } = about;

  const gaps: string[] = [];
  const journals = findJournals(dir);
  const snapshots = readRecordedSnapshots(journals.get(snapshotJournal) ?? [], gaps);
  const histories = readRecordedHistories(dir, gaps);
  const events = readRecordedEvents(dir, gaps);
  gaps.push(...describeUnrecorded(events, snapshots.length));
  const endMs = Math.max(events.at(-1)?.tMs ?? 0, snapshots.at(-1)?.tMs ?? 0, ...histories.map(findEndMs));
  if ((snapshots.at(-1)?.events ?? 0) > (events.at(-1)?.seq ?? Infinity))
    gaps.push('The last events are missing, so lost writes and the states of nodes may be missing too.');

  const known = {
    spec,
    version,
    originMs,
    endMs,
    events,
    snapshots,
    histories,
    drops: readSavedDrops(dir, 0),
  };
  if (!exchangesFrames(spec.engine)) {
    const gap = `Messages between the nodes are not recorded, because ${spec.engine} has its own protocol.`;
    return { ...known, ...openMessages(new Map(), known, []), gaps: [...gaps, gap], messageGaps: [gap] };
  }
  const messageGaps: string[] = [];
  const messages = openMessages(journals, known, messageGaps);
  return { ...known, ...messages, gaps: [...gaps, ...messageGaps], messageGaps };
}

/**
 * Copies all that `readRecording` needs from the directory of a cluster to another folder. It copies no secret. Throws
 * `disk-full`, `state-unwritable`.
 */
export function copyRecording(dir: string, to: string): void {
  if (!existsSync(dir)) return;
  for (const pathIn of [paths.recording, paths.formerHistories, paths.histories]) {
    const names = listNames(pathIn(dir)).filter((name) => /\.(nd)?json$/.test(name));
    if (names.length > 0) makePrivateDir(pathIn(to));
    for (const name of names) copyIfThere(join(pathIn(dir), name), join(pathIn(to), name));
  }
  makePrivateDir(paths.recording(to));
  copyIfThere(paths.events(dir), paths.events(to));
  const about = readAbout(dir);
  if (typeof about === 'string') return;
  try {
    writeFileSync(aboutPath(to), `${JSON.stringify(about, null, 2)}\n`, { mode: 0o600 });
  } catch (error) {
    throw stateFileError(aboutPath(to), error);
  }
}

/** True for the directory of a cluster and for a copy, even if `readRecording` then finds them damaged. */
export function hasRecording(dir: string): boolean {
  return existsSync(aboutPath(dir)) || existsSync(paths.events(dir)) || readRecord(dir).type === 'record';
}

/** Throws for a file that is too large. In a cluster's own directory that is only a gap: the user has not chosen it. */
function checkCopySize(dir: string): void {
  const folders = [paths.recording(dir), paths.formerHistories(dir), paths.histories(dir)];
  const files = folders.flatMap((folder) => listNames(folder).map((name) => join(folder, name)));
  const large = [paths.events(dir), ...files].find(
    (path) => existsSync(path) && statSync(path).size > inputLimits.recording.bytes,
  );
  if (large !== undefined) throw tooLarge(large, inputLimits.recording);
}

/** Returns the reason if the folder has no usable recording. */
function readAbout(dir: string): About | string {
  const text = readTextOrNull(aboutPath(dir));
  if (text !== null) {
    const about = (parseOrNull(text) ?? {}) as Partial<About>;
    if (typeof about.schema === 'string' && about.schema !== aboutSchema)
      return 'A newer version of replab has made it';
    const isWhole =
      isSpec(about.spec) && typeof about.version === 'string' && Number.isFinite(about.originMs);
    return isWhole ? (about as About) : 'Its file recording/about.json is damaged';
  }
  const read = readRecord(dir);
  if (read.type === 'missing') return 'The folder has neither cluster.json nor recording/about.json';
  if (read.type !== 'record') return 'Its cluster.json cannot be used';
  const { spec, recording } = read.record;
  if (recording === undefined) return 'An older version of replab has run this cluster';
  return {
    schema: aboutSchema,
    spec: withoutSecrets(spec),
    version: recording.version,
    originMs: recording.originMs,
  };
}

function withoutSecrets(spec: ClusterSpec): ClusterSpec {
  const { program, config } = spec;
  const settings = Object.entries(config ?? {}).map(([name, value]) => {
    const setting = `${name}=${value}`;
    return [name, createSecretHider(['--config', setting])(setting).slice(name.length + 1)] as const;
  });
  return {
    ...spec,
    ...(program && {
      program: { ...program, command: createSecretHider([program.command])(program.command) },
    }),
    ...(config && { config: Object.fromEntries(settings) }),
  };
}

function copyIfThere(from: string, to: string): void {
  try {
    copyFileSync(from, to);
    chmodSync(to, 0o600);
  } catch (error) {
    if (existsSync(from)) throw stateFileError(to, error);
  }
}

function describeUnrecorded(events: readonly ClusterEvent[], snapshotCount: number): string[] {
  const ups = events.filter(isNamed('up'));
  const gaps = ups.flatMap(({ tMs, fields }, i) => {
    if (fields.recorded !== false) return [];
    const next = ups[i + 1];
    const until = next === undefined ? 'on' : `to ${formatRecordingTime(next.tMs)}`;
    const when = ups.length === 1 ? '' : ` from ${formatRecordingTime(tMs)} ${until}`;
    return [
      `Messages and snapshots were not recorded${when}, because the cluster ran with \`--recording off\`.`,
    ];
  });
  if (gaps.length === 0 && snapshotCount === 0)
    gaps.push('No snapshot was recorded. The disk may have been nearly full.');
  return gaps;
}

function findEndMs({ history, beganMs }: RecordedHistory): number {
  return beganMs + history.operations.reduce((last, op) => Math.max(last, op.endMs ?? op.startMs ?? 0), 0);
}
