/**
 * Which labs are on the site, at which address, and which one a reader takes next. A stop of the tour is at
 * `tour/split-brain.html`, and any other lab at `labs/log-wal.html`.
 */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { courseLabs, tourLabs } from '../../src/app/labs/course/syllabus.ts';
import { engineOfLab, type Lab } from '../../src/app/labs/lab.ts';
import { readLab } from '../../src/app/labs/parse/read-lab.ts';
import { builtInEngine } from '../../src/model/spec.ts';

export interface LabPage {
  readonly lab: Lab;
  /** From the root of the site. */
  readonly url: string;
  readonly isInTour: boolean;
}

/**
 * `asked` has names or files of labs. If it is empty, the site has each lab of the course that needs no database server,
 * those of the tour first.
 */
export function planLabPages(asked: readonly string[]): readonly LabPage[] {
  if (asked.length > 0) return asked.map(planPage);
  const names = new Set([...tourLabs, ...courseLabs]);
  return [...names].map(planPage).filter(({ lab }) => engineOfLab(lab) === builtInEngine);
}

function planPage(nameOrFile: string): LabPage {
  const file = nameOrFile.endsWith('.md') ? nameOrFile : `labs/${nameOrFile}.md`;
  const lab = readLab(basename(file, '.md'), file, readFileSync(file, 'utf8'));
  // A lab from outside the course joins the tour, because no other list would link to it.
  const isInTour = tourLabs.includes(lab.name) || !courseLabs.includes(lab.name);
  return { lab, url: `${isInTour ? 'tour' : 'labs'}/${lab.name}.html`, isInTour };
}

export function findNextInTour(page: LabPage, pages: readonly LabPage[]): LabPage | undefined {
  return pages.slice(pages.indexOf(page) + 1).find(({ isInTour }) => isInTour);
}

/** Skips the labs that are not on the site. */
export function findNextInCourse({ lab }: LabPage, pages: readonly LabPage[]): LabPage | undefined {
  if (!courseLabs.includes(lab.name)) return undefined;
  for (const name of courseLabs.slice(courseLabs.indexOf(lab.name) + 1)) {
    const next = pages.find((page) => page.lab.name === name);
    if (next !== undefined) return next;
  }
  return undefined;
}
