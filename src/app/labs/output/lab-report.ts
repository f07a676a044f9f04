import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { escapeControls } from '../../../lib/controls.ts';
import type { Context } from '../../cli/command.ts';
import type { PageRun } from '../../report/page/page-data.ts';
import { engineOfLab, type Lab } from '../lab.ts';

/** The page or the slides of `lab run --report`. */
export interface LabReport {
  /** Adds the run in this folder. */
  readonly add: (dir: string) => Promise<void>;
  /** Returns a line for people about each file; null if no run was added. */
  write(): Promise<string | null>;
}

/** Throws if a file cannot be written, so that the user does not wait for the labs first. Several `labs` get a slide each. */
export async function openLabReport(
  files: readonly string[],
  { signal }: Context,
  scene: number | null = null,
  labs: readonly Lab[] = [],
): Promise<LabReport | null> {
  if (files.length === 0 && scene === null) return null;
  const { describeRecordedRun } = await import('../../commands/shared/report-page.ts');
  const { isSlideFile, requireReportFiles, writeReportFile } =
    await import('../../commands/shared/report-file.ts');
  const planned = labs.map((lab) => ({
    facts: [
      { name: 'lab', value: lab.name },
      { name: 'engine', value: engineOfLab(lab) },
    ],
  }));
  const nameFiles = (file: string): readonly string[] =>
    isSlideFile(file) && labs.length > 1 ? nameSlideFiles(file, planned) : [file];
  requireReportFiles('lab', files.flatMap(nameFiles), scene);

  const runs: PageRun[] = [];
  return {
    async add(dir) {
      if (!signal.aborted)
        runs.push((await describeRecordedRun({ signal, progress() {} }, { dir, load: null })).run);
    },
    async write() {
      if (runs.length === 0) return null;
      const lines: string[] = [];
      // The pages come first, because a slide can fail for a missing scene.
      for (const file of files.filter((one) => !isSlideFile(one)))
        lines.push((await writeReportFile('lab', file, runs, null, signal)).line);
      const slides = files.filter(isSlideFile).flatMap((file) => [...nameSlideFiles(file, runs).entries()]);
      for (const [i, name] of slides) {
        try {
          lines.push((await writeReportFile('lab', name, [runs[i]!], scene, signal)).line);
        } catch (error) {
          // A missing scene must not hide that a lab failed before it, or cost the other labs their slides.
          const isOnlyNews = runs.length === 1 && runs[0]!.verdict?.tone === 'good';
          if (isOnlyNews || !(error instanceof ReplabError && error.code === 'usage')) throw error;
          lines.push(escapeControls(`did not write ${name}: ${String(error.facts['message'])}`));
        }
      }
      return lines.join('\n');
    },
  };
}

/** A slide shows one run. Several get a file each, named after what tells them apart, such as `out-redis.svg`. */
export function nameSlideFiles(file: string, runs: readonly Pick<PageRun, 'facts'>[]): string[] {
  const differing = ['lab', 'engine']
    .map((fact) => runs.map(({ facts }) => facts.find(({ name }) => name === fact)?.value ?? ''))
    .filter((values) => new Set(values).size > 1);
  const endings = runs.map((_, i) =>
    differing.map((values) => `-${values[i]!.replaceAll(/[^\p{L}\p{N}]+/gu, '-')}`).join(''),
  );
  const areDistinct = new Set(endings).size === runs.length;
  return endings.map((ending, i) => file.replace(/\.svg$/i, `${ending}${areDistinct ? '' : `-${i + 1}`}$&`));
}
