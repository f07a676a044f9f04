/** Runs the labs, and writes the report of each as its page. A lab that is only a task is played in the playground. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { blocksOf, type Lab } from '../../src/app/labs/lab.ts';
import type { LabPage } from './lab-pages.ts';
import { writeTaskPage } from './playground.ts';
import { convertReport } from './report-to-page.ts';

const bin = join(import.meta.dirname, '../../bin');
/** Labs measure times, so more clusters at once would disturb each other on a small machine. */
const parallelLabs = 2;

/** Throws if a lab does not pass. No lab starts after that, and those that run come to their end first. */
export async function writeLabPages(pages: readonly LabPage[], out: string): Promise<void> {
  // Ctrl-C also reaches the running labs. The build waits until these have stopped, and then deletes their folder.
  const failure = new AbortController();
  const interrupt = (): void => failure.abort(new Error('it was interrupted.'));
  process.on('SIGINT', interrupt);
  const scratch = mkdtempSync(join(tmpdir(), 'rl-site-'));

  // The workers share one iterator, so each lab goes to one of them.
  const queue = pages.entries();
  const work = async (): Promise<void> => {
    for (const [i, page] of queue) {
      if (failure.signal.aborted) return;
      console.log(`Lab ${i + 1} of ${pages.length}: ${page.lab.name}`);
      const isTask = blocksOf(page.lab).length === 0;
      const html = isTask
        ? writeTaskPage(page, pages)
        : convertReport(await recordLab(page.lab, scratch), page, pages);
      const file = join(out, page.url);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, html);
    }
  };
  const workers = Array.from({ length: parallelLabs }, () =>
    work().catch((error: unknown) => failure.abort(error)),
  );
  await Promise.all(workers);

  rmSync(scratch, { recursive: true, force: true });
  process.off('SIGINT', interrupt);
  failure.signal.throwIfAborted();
}

/** Returns the report. */
async function recordLab(lab: Lab, scratch: string): Promise<string> {
  const report = join(scratch, `${lab.name}.html`);
  const target = lab.file.replace(/^labs\/([\w-]+)\.md$/, '$1');
  // With its folder on the PATH, replab calls itself `replab` on the page.
  const { failed, all } = await execa(
    join(bin, 'replab'),
    ['lab', 'run', target, '--ci', '--report', report],
    {
      env: { PATH: `${bin}:${process.env['PATH']}` },
      all: true,
      reject: false,
    },
  );
  if (failed) throw new Error(`the lab ${lab.name} did not pass.\n\n${all}`);
  return readFileSync(report, 'utf8');
}
