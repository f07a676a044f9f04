/** Builds the playground as one HTML file that loads nothing. src/app/labs/playground/README.md explains its parts. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { tourLabs } from '../src/app/labs/course/syllabus.ts';
import type { Lab } from '../src/app/labs/lab.ts';
import { readLab } from '../src/app/labs/parse/read-lab.ts';
import { tag } from '../src/app/report/page/markup.ts';
import { writePolicy } from '../src/app/report/page/standalone.ts';
import type { PlayTask } from '../src/app/labs/playground/task.ts';
import { bundleForBrowser } from './build-page.ts';
import { collectNotices } from './notices.ts';

const folder = 'src/app/labs/playground/browser';
export const playgroundDescription =
  'Break a replicated cluster in your browser: cut links, kill leaders and lose writes, with single-leader, multi-leader and leaderless replication.';

/** `inputs` are the bundled files, relative to `root`. */
export async function buildPlayground(root: string): Promise<{ html: string; inputs: readonly string[] }> {
  const define = { playTasks: JSON.stringify(readTasks(root)) };
  const { script, style, inputs } = await bundleForBrowser(
    root,
    [`${folder}/main.ts`, `${folder}/play.css`],
    define,
  );
  // The file travels without the package, so its script carries the licences of the code in it.
  const licensed = `${script}/*!\n${collectNotices(root, inputs)}*/\n`;
  const body = readFileSync(join(root, folder, 'page.html'), 'utf8');
  return { html: assemblePage(body, licensed, style), inputs };
}

function assemblePage(body: string, script: string, style: string): string {
  const head = tag(
    'head',
    {},
    tag('meta', { charset: 'utf-8' }),
    writePolicy(script, style),
    tag('meta', { name: 'viewport', content: 'width=device-width, initial-scale=1' }),
    tag('title', {}, 'replab playground'),
    tag('meta', { name: 'description', content: playgroundDescription }),
    tag('meta', { property: 'og:title', content: 'replab playground' }),
    tag('meta', { property: 'og:description', content: playgroundDescription }),
    tag('link', { rel: 'icon', href: 'data:,' }),
    tag('style', {}, { markup: style }),
  );
  const parts = [{ markup: body }, tag('script', { type: 'module' }, { markup: script })];
  return `<!doctype html>\n${tag('html', { lang: 'en' }, head, tag('body', {}, parts)).markup}\n`;
}

/** The "Your turn" stops of the tour. */
export function readTasks(root: string): readonly PlayTask[] {
  const names = tourLabs.filter((name) => name.startsWith('try-'));
  return names.map((name) => {
    const file = `labs/${name}.md`;
    return toPlayTask(readLab(name, file, readFileSync(join(root, file), 'utf8')));
  });
}

function toPlayTask({ name, tasks }: Lab): PlayTask {
  const { title, brief, setUp, goal, limits, hints, examples } = tasks[0]!;
  const [up, ...others] = setUp;
  const solution = examples.find(({ mark }) => mark === 'solution')!;
  return {
    name,
    title,
    brief,
    up: up!.words.slice(1).join(' '),
    // Each step of a story waits until the cluster is at rest.
    setUp: others.filter(({ words }) => words[0] !== 'wait').map(({ text }) => text),
    commands: solution.commands.map(({ text }) => text).toSorted(),
    maxCommands: limits.commands,
    hints: hints.map((hint) => hint.replace('Type `again` to start anew', 'Start again')),
    goal: goal.map(({ words, comment, marks }) => ({
      words,
      sentence: marks?.sentence ?? comment,
      miss: marks?.miss ?? null,
    })),
  };
}
