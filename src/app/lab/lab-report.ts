import type { Context } from '../commands/command.ts';
import type { PageRun } from '../page/page-data.ts';

/** The page of `lab run --report`. */
export interface LabReport {
  /** Adds the run in this folder. */
  readonly add: (dir: string) => Promise<void>;
  /** Returns a line for people; null if no run was added. */
  write(): Promise<string | null>;
}

/** Throws if the file cannot be written, so that the user does not wait for the labs first. */
export async function openLabReport(file: string | null, { signal }: Context): Promise<LabReport | null> {
  if (file === null) return null;
  const { describeRecordedRun, describePageFile, requireWritable, writePageFile } =
    await import('../commands/status/report-page.ts');
  requireWritable('lab', file);
  const runs: PageRun[] = [];
  return {
    async add(dir) {
      if (!signal.aborted)
        runs.push((await describeRecordedRun({ signal, progress() {} }, { dir, load: null })).run);
    },
    write: async () =>
      runs.length === 0 ? null : describePageFile(file, await writePageFile('lab', file, runs)),
  };
}
