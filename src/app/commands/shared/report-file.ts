import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import packageJson from '../../../../package.json' with { type: 'json' };
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { describeBytes } from '../../../lib/size.ts';
import { count } from '../../../lib/text.ts';
import type { PageRun } from '../../report/page/page-data.ts';
import { renderPage, renderSlide } from '../../report/page/render-page.ts';
import {
  findOpeningScene,
  findScene,
  listScenes,
  numberScene,
  placeScenes,
} from '../../report/page/scenes.ts';
import type { OutputKind } from '../../../cluster/user-files/own-output.ts';
import { checkOutput, writeOutput } from '../../../cluster/user-files/replace.ts';

interface WrittenReport {
  readonly bytes: number;
  /** Null: the file is a page, which has all scenes. */
  readonly scene: { readonly number: number; readonly total: number; readonly title: string } | null;
  /** Tells a person what was written. */
  readonly line: string;
}

export function isSlideFile(file: string): boolean {
  return /\.svg$/i.test(file);
}

function findOutputKind(file: string): OutputKind {
  return isSlideFile(file) ? 'slide' : 'HTML report';
}

/** Throws before the work, and not after it, if a file cannot be written or replaced. It leaves existing files as they are. */
export function requireReportFiles(command: string, files: readonly string[], scene: number | null): void {
  if (scene !== null && !files.some(isSlideFile)) {
    const option = command === 'lab' ? '--report' : '-o';
    throw usageError(command, `--scene needs a slide: \`${option} slide.svg\`. A page has all scenes.`);
  }
  for (const file of files) requireReportFile(command, file);
}

function requireReportFile(command: string, file: string): void {
  if (existsSync(file) && statSync(file).isDirectory())
    throw usageError(command, `${file} is a folder. Name a file, such as ${join(file, 'run.html')}.`);
  // The extension chooses the format.
  if (!/\.html?$/i.test(file) && !isSlideFile(file)) {
    const advice = /\.(png|pdf)$/i.test(file)
      ? ' A tool such as rsvg-convert turns an SVG into PNG or PDF.'
      : '';
    throw usageError(
      command,
      `The name of a page ends in .html, and that of a slide in .svg. ${file} does neither.${advice}`,
    );
  }
  checkOutput(command, file, findOutputKind(file));
}

/** Writes a page of all runs, or a slide of the first. Throws `usage` if that has no such scene. */
export async function writeReportFile(
  command: string,
  file: string,
  runs: readonly PageRun[],
  sceneNumber: number | null,
  signal: AbortSignal,
): Promise<WrittenReport> {
  const save = async (
    text: string,
    scene: WrittenReport['scene'],
    remark: string,
  ): Promise<WrittenReport> => {
    await writeOutput(command, file, findOutputKind(file), text, signal);
    const bytes = Buffer.byteLength(text);
    return { bytes, scene, line: escapeControls(`wrote ${file} (${describeBytes(bytes)}): ${remark}`) };
  };
  const run = runs[0]!;
  if (!isSlideFile(file)) {
    const title = runs.length === 1 ? run.title : `${runs.length} runs`;
    return await save(
      await renderPage({ title, version: packageJson.version, runs }),
      null,
      'open it in a browser',
    );
  }
  const { timeline, index, ...scene } = chooseScene(command, run, sceneNumber);
  const others = sceneNumber === null ? '; --scene N chooses another' : '';
  const remark =
    scene.total === 1
      ? 'the only scene'
      : `scene ${scene.number} of ${scene.total}, "${scene.title}"${others}`;
  return await save(await renderSlide(run, timeline, index), scene, remark);
}

function chooseScene(
  command: string,
  run: PageRun,
  asked: number | null,
): NonNullable<WrittenReport['scene']> & { readonly timeline: number; readonly index: number } {
  const { timelines } = run;
  const all = timelines.flatMap((one, timeline) =>
    listScenes(one).map((index) => ({ timeline, index, title: findScene(one, index).title })),
  );
  if (all.length === 0)
    throw usageError(
      command,
      'This run recorded no cluster, so it has no slide. A page (.html) has its text.',
    );
  const busy = Math.max(
    0,
    timelines.findIndex(({ operations }) => operations.length > 0),
  );
  const opening = findOpeningScene(timelines[busy]!);
  const number = asked ?? numberScene(timelines[busy]!, placeScenes(run)[busy]!, opening)!;
  if (number <= all.length) return { ...all[number - 1]!, number, total: all.length };
  const titles =
    all.length > 1 && all.length <= 12
      ? `: ${all.map(({ title }, i) => `${i + 1} "${title}"`).join(', ')}`
      : '';
  throw usageError(
    command,
    `There is no scene ${number}. This run has ${count(all.length, 'scene')}${titles}.`,
  );
}
