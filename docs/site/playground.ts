/** The site's copies of the playground: one for free play, and one for each "Your turn" stop of the tour. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { playgroundDescription } from '../../.config/build-playground.ts';
import { tourLabs } from '../../src/app/labs/course/syllabus.ts';
import { adoptPage, replacePart, writeHead, writeHeader } from './frame.ts';
import type { LabPage } from './lab-pages.ts';
import { readOpening, summarize } from './plain-text.ts';
import { listOnwardLinks } from './report-to-page.ts';

const read = (path: string): string => readFileSync(join(import.meta.dirname, path), 'utf8');

export function writePlayground(): string {
  return addFrame(writeHead('Playground', playgroundDescription), '');
}

export function writeTaskPage(page: LabPage, pages: readonly LabPage[]): string {
  const { lab } = page;
  if (!tourLabs.includes(lab.name))
    throw new Error(`${lab.name} is only a task, and the playground has only the tasks of the tour.`);
  const html = addFrame(writeHead(lab.front.title, summarize(readOpening(lab))), '../');
  const opened = replacePart(html, /<body/, (start) => `${start} data-opens="task=${lab.name}"`);
  const [next] = listOnwardLinks(page, pages);
  return replacePart(opened, /<section class="story">/, (story) => `<p>${next!}</p>${story}`);
}

function addFrame(head: string, root: string): string {
  const style = read('browser/frame.css') + read('browser/playground.css');
  const html = adoptPage(read('../../dist/playground.html'), head, style);
  return replacePart(html, /<body.*?>/, (start) => start + writeHeader(root));
}
