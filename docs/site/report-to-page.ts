/** Turns the HTML report of a lab into a page of the site: it gets the site's header, and an ending that leads on. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { findChallengeOfLab } from '../../src/app/labs/course/lab-challenge.ts';
import type { Lab } from '../../src/app/labs/lab.ts';
import { escapeMarkup, tag } from '../../src/app/report/page/markup.ts';
import { examples } from '../../src/app/labs/playground/examples.ts';
import { adoptPage, replacePart, writeHead, writeHeader } from './frame.ts';
import { findNextInCourse, findNextInTour, type LabPage } from './lab-pages.ts';
import { readOpening, summarize } from './plain-text.ts';

const frameStyle = readFileSync(join(import.meta.dirname, 'browser/frame.css'), 'utf8');

export function convertReport(report: string, page: LabPage, pages: readonly LabPage[]): string {
  const folded = foldResults(report);
  const framed = addFrame(folded, page.lab);
  return addEnding(framed, writeEnding(page, pages));
}

function foldResults(report: string): string {
  return replacePart(
    report,
    /<section class="timeline"[^]*?(?=<\/article>)/,
    (results) =>
      `<details><summary>The full report of this run (shows the answers)</summary>${results}</details>`,
  );
}

function addFrame(report: string, lab: Lab): string {
  const html = adoptPage(report, writeHead(lab.front.title, summarize(readOpening(lab))), frameStyle);

  // The report's own header moves below that of the site, beside the title.
  return replacePart(
    html,
    /<header>.*?<\/header><main>/,
    (own) => `${writeHeader('../')}<main>${own.replace('<main>', '')}`,
  );
}

/** The ending is the last screen of the lesson, and also stands at the foot of the page. */
function addEnding(report: string, ending: string): string {
  const screen = `<section class="screen"><div class="place"><b>What next</b></div>${ending}</section>`;
  const html = replacePart(report, /class="lesson"[^]*?(?=<script)/, (screens) => screens + screen);
  return replacePart(html, /<\/main>/, (end) => `${end}<footer><h2>What next</h2>${ending}</footer>`);
}

function writeEnding(page: LabPage, pages: readonly LabPage[]): string {
  const { lab } = page;
  const hasFurtherTask = lab.tasks.length > 0;
  const challenge = findChallengeOfLab(lab.name);
  const example = examples.find((one) => one.lab === lab.name);
  const paragraphs = [
    ...(example === undefined
      ? []
      : [
          `<b>Break it yourself in the playground: <a href="../playground.html#example=${example.name}">${escapeMarkup(example.question)}</a></b>`,
        ]),
    ...listOnwardLinks(page, pages),
    'This page is the recording of one run. To run the lab on a cluster of your own' +
      (hasFurtherTask ? ', and to solve the task at its end' : '') +
      ', <a href="../docs/install.html">install replab</a> and type:',
    `<code>replab lab run ${lab.name}</code>`,
  ];
  if (challenge !== undefined)
    paragraphs.push(
      `Then <a href="../docs/challenges/${challenge}.html">build it yourself</a>: <code>replab challenge ${challenge}</code>`,
    );
  return `<div class="story">${paragraphs.map((html) => `<p>${html}</p>`).join('')}</div>`;
}

/** A reader of the whole course passes through the stops of the tour, so these lead on in both orders. */
export function listOnwardLinks(page: LabPage, pages: readonly LabPage[]): readonly string[] {
  const inCourse = findNextInCourse(page, pages);
  const next = page.isInTour ? findNextInTour(page, pages) : inCourse;
  const links = [
    next === undefined
      ? `<b>The ${page.isInTour ? 'tour' : 'course'} ends here. <a rel="next" href="../labs/index.html">See all labs</a></b>`
      : `<b>Next: ${linkLab(next, 'next')}</b>`,
  ];
  if (inCourse !== undefined && inCourse !== next)
    links.push(`Next in the whole course: ${linkLab(inCourse, null)}`);
  return links;
}

function linkLab({ lab, url }: LabPage, rel: 'next' | null): string {
  return tag('a', { rel, href: `../${url}` }, lab.front.title).markup;
}
