import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { makePrivateDir } from '../../../cluster/state/state-dir.ts';
import { isNewerFormat } from '../../../lib/format-version.ts';
import { tryOr } from '../../../lib/try-or.ts';
import { chaptersOf, labelOfLab, type Lab } from '../lab.ts';

/** The progress of a reader in a lab. */
export interface LabProgress {
  /** The index of the next chapter; the number of chapters when the lab is done. */
  readonly chapter: number;
  /** Whether the prediction in each chapter was right; null: skipped, or there was no question. */
  readonly answers: readonly (boolean | null)[];
  /** The answer that the reader has chosen in the next chapter. */
  readonly choice?: number;
  /** The reader has reached the end once. A second reading does not take that back. Older stored progress lacks this field. */
  readonly done?: boolean;
}

type All = Readonly<Record<string, LabProgress>>;

/** It stands among the labs, as `$schema`. A file without it has version 1. */
const schema = 'replab.lab-progress/1';

export const noProgress: LabProgress = { chapter: 0, answers: [] };

/** The progress by lab. Without a readable file it is empty, and the reader begins anew. */
export function readProgress(root: string): All {
  return readOwnProgress(root) ?? {};
}

/** Null if a newer replab has written the file. */
function readOwnProgress(root: string): All | null {
  try {
    const read = JSON.parse(readFileSync(path(root), 'utf8')) as Readonly<Record<string, unknown>> | null;
    if (isNewerFormat(read?.['$schema'], schema)) return null;
    return Object.fromEntries(Object.entries(read ?? {}).filter(isEntry));
  } catch {
    return {};
  }
}

const index = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const progressShape = v.object({
  chapter: index,
  answers: v.array(v.nullable(v.boolean())),
  choice: v.optional(index),
  done: v.optional(v.boolean()),
});

function isEntry(entry: readonly [string, unknown]): entry is [string, LabProgress] {
  return v.is(progressShape, entry[1]);
}

export function isLabDone(lab: Pick<Lab, 'sections'>, progress: LabProgress | undefined): boolean {
  return progress !== undefined && (progress.done ?? progress.chapter >= chaptersOf(lab).length);
}

export function areOnlyTasksLeft(root: string, lab: Lab): boolean {
  const { chapter, done } = readProgress(root)[labelOfLab(lab)] ?? noProgress;
  return lab.tasks.length > 0 && done === false && chapter >= chaptersOf(lab).length;
}

/** For the end of `lab step`, of `lab solve`, and of the tasks of an exercise. */
export function markLabDone(root: string, lab: Lab): void {
  const { answers } = readProgress(root)[labelOfLab(lab)] ?? noProgress;
  saveProgress(root, lab, { chapter: chaptersOf(lab).length, answers, done: true });
}

/** Ignores write errors, because nothing else depends on the file. */
export function saveProgress(
  root: string,
  lab: Pick<Lab, 'name'> & Partial<Pick<Lab, 'engine' | 'sections' | 'tasks'>>,
  progress: LabProgress,
): void {
  const before = readOwnProgress(root);
  if (before === null) return;
  const { sections, tasks = [] } = lab;
  // The screen of an exercise ends before its tasks.
  const done =
    sections &&
    (progress.done === true ||
      isLabDone({ sections }, before[labelOfLab(lab)]) ||
      (tasks.length === 0 && progress.chapter >= chaptersOf({ sections }).length));
  const temporary = `${path(root)}.${process.pid}`;
  try {
    makePrivateDir(root);
    writeFileSync(
      temporary,
      `${JSON.stringify({ $schema: schema, ...before, [labelOfLab(lab)]: { ...progress, done } })}\n`,
      {
        mode: 0o600,
      },
    );
    renameSync(temporary, path(root));
  } catch {
    // The disk may be full or read-only.
    rmSync(temporary, { force: true });
  }
}

/** An empty file says whether the last `lab next` had `--tour`. */
function choicePath(root: string, isTour: boolean): string {
  return join(root, isTour ? '.lab-tour' : '.lab-course');
}

/** Null if no choice is stored. */
export function readTourChoice(root: string): boolean | null {
  return [true, false].find((isTour) => existsSync(choicePath(root, isTour))) ?? null;
}

/** Ignores write errors, as `saveProgress` does. */
export function saveTourChoice(root: string, isTour: boolean): void {
  tryOr(() => {
    rmSync(choicePath(root, !isTour), { force: true });
    makePrivateDir(root);
    writeFileSync(choicePath(root, isTour), '', { mode: 0o600 });
  }, undefined);
}

/** The file is beside the directories of clusters, and no cluster can have its name. */
function path(root: string): string {
  return join(root, '.lab-progress.json');
}
