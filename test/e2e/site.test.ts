// @module-tag full
import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { findNextInCourse, planLabPages } from '../../docs/site/lab-pages.ts';
import { courseLabs } from '../../src/app/labs/course/syllabus.ts';
import { examples } from '../../src/app/labs/playground/examples.ts';
import { hasBrowser, launchBrowser } from '../support/browser.ts';
import { installed } from '../support/installed.ts';
import { root } from '../support/root.ts';
import { tempDir } from '../support/until.ts';
import { folderOf, labOf } from './labs.ts';

const hasGenerator = installed([join(root, 'docs/site/node_modules/.bin/eleventy')], 'sh docs/site/setup.sh');

function buildSite(dir: string, ...labs: string[]) {
  const options = { cwd: root, env: { XDG_STATE_HOME: dir }, reject: false };
  return execa(process.execPath, ['docs/site/build.ts', '--out', join(dir, 'a site'), ...labs], options);
}

test('a lab that does not pass fails the build of the site', async () => {
  const dir = folderOf({ broken: labOf({ after: "expect '$count(nodes) = 9'" }) });
  const { exitCode, stderr } = await buildSite(tempDir(), join(dir, 'broken.md'));
  expect(stderr).toMatch(/^The site was not built: the lab broken did not pass[^]*ok .*put x[^]*expect/);
  expect(exitCode).toBe(1);
});

test('each lab of the course has a page, which leads on to that of the next lab', () => {
  const pages = planLabPages([]);
  const visited: string[] = [];
  for (let page = pages[0]; page !== undefined; page = findNextInCourse(page, pages)) visited.push(page.url);
  expect(visited.map((url) => basename(url, '.html'))).toEqual(courseLabs);
  expect(visited.slice(0, 2)).toEqual(['tour/leader-follower.html', 'labs/why-latency.html']);
});

describe.skipIf(!hasGenerator || !hasBrowser())('the site', () => {
  const dir = tempDir();
  const base = pathToFileURL(join(dir, 'a site/')).href;
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
    const { failed, stderr } = await buildSite(dir, 'failover-lost-writes', 'try-single-leader');
    if (failed) throw new Error(stderr);
  });
  afterAll(() => browser.close());

  /** The test fails if the page logs an error, or requests anything outside the site. */
  async function openSite(width: number): Promise<Page> {
    const page = await browser.newPage({ viewport: { width, height: 720 }, offline: true });
    const problems: string[] = [];
    page.on('console', (message) => problems.push(message.text()));
    page.on('pageerror', ({ message }) => problems.push(message));
    page.on('request', (request) => request.url().startsWith(base) || problems.push(request.url()));
    onTestFinished(async () => {
      await page.close();
      expect(problems).toEqual([]);
    });
    await page.goto(`${base}index.html`);
    return page;
  }

  test('has a file and an anchor for each link, inside its own folder', () => {
    const links = globSync('**/*.html', { cwd: join(dir, 'a site') }).flatMap((path) => {
      const html = readFileSync(new URL(path, base), 'utf8').replaceAll(/<script type[^]*?<\/script>/g, '');
      const found = html.matchAll(/ (?:href="(?!https:|data:)|src="|action=")(.*?)"/g);
      return [...found].map(([, target]) => new URL(target!, base + path));
    });
    const works = (url: URL): boolean =>
      url.href.startsWith(base) &&
      existsSync(url) &&
      (url.hash === '' ||
        examples.some(({ name }) => url.hash === `#example=${name}`) ||
        readFileSync(url, 'utf8').includes(` id="${url.hash.slice(1)}"`));
    expect(links.map(String)).toContain(`${base}docs/lost-writes.html#in-a-report`);
    expect(links.filter((url) => !works(url)).map(String)).toEqual([]);
  });

  test('finds a section of the manual', async () => {
    const page = await openSite(1280);
    await page.getByRole('searchbox').fill('exporting slides');
    await page.keyboard.press('Enter');
    await page.locator('.results a').first().click();
    expect(await page.locator(':target').textContent()).toBe('Export a slide');
  });

  test.for([
    ['testcontainers', 'about.html#compared-with-other-tools'],
    ['hikari', 'docs/drill-recipes.html'],
    ['kubernet', 'docs/drills.html'],
    ['aurora failover', 'docs/drill-recipes.html'],
    ['mongodb', 'docs/databases.html#not-supported'],
    ['windows', 'docs/install.html#windows'],
    ['docker compose', 'docs/projects.html#docker-compose'],
    ['gitlab ci', 'docs/testing.html'],
  ])('finds %s first in %s', async ([query, target]) => {
    const page = await openSite(1280);
    await page.goto(`${base}search.html?q=${query}`);
    expect(await page.locator('.results a').first().getAttribute('href')).toContain(target);
  });

  test('gives a page a link preview, a table of contents, and a button that copies only commands', async () => {
    const page = await openSite(1280);
    await page.getByRole('link', { name: 'Manual' }).click();
    await page.getByRole('link', { name: 'Workloads and consistency checks' }).click();
    const description = await page.locator('[property="og:description"]').getAttribute('content');
    expect(description).toMatch(/^replab load runs a workload .*\.$/);
    expect(await page.locator('.contents a').allTextContents()).toEqual(
      await page.locator('h2').allTextContents(),
    );
    await page.getByRole('button', { name: 'Copy commands' }).click();
    await page.getByRole('button', { name: 'Copied' }).waitFor();
    await page.getByRole('searchbox').press('Control+v');
    expect(await page.getByRole('searchbox').inputValue()).toBe('replab check manual --as linearizable');
  });

  test('searches from a lab, and finds a task, which is played in the playground', async () => {
    const page = await openSite(1280);
    await page.getByRole('link', { name: 'Start the tour' }).click();
    await page.locator('.stepping').waitFor();
    await page.getByRole('searchbox').fill('lose a write');
    await page.keyboard.press('Enter');
    await page.getByRole('link', { name: 'Tour: Your turn' }).click();
    for (const name of ['isolate n1', 'put order lamp', 'failover'])
      await page.getByRole('button', { name }).click();
    await page.getByRole('slider').press('End');
    await page.getByText('✓ Solved.').waitFor();
    expect(await page.locator('[rel=next]').textContent()).toBe('See all labs');
  });

  test.for([390, 1280])(
    'at %i px, the first screen plays a split brain, which a visitor takes over',
    async (width) => {
      const page = await openSite(width);
      await page.frameLocator('iframe').locator('.health', { hasText: '2 leaders' }).waitFor();
      const takeOver = page.getByRole('link', { name: 'Take over' });
      const { y, height } = (await takeOver.boundingBox())!;
      expect(y + height).toBeLessThan(720);
      await takeOver.click();
      await page.getByRole('button', { name: 'n1, leader, has Alice' }).waitFor();
      await page.getByRole('button', { name: 'n2, leader, has Bob' }).waitFor();
    },
  );

  test('a click on the drawing of the first screen takes over, and the story goes on in the playground', async () => {
    const page = await openSite(1280);
    const drawing = page.frameLocator('iframe');
    await drawing.getByRole('button', { name: /^n3,/ }).click();
    await drawing.getByRole('button', { name: /^Kill/ }).click();
    await drawing.getByRole('link', { name: 'Open in the playground' }).click();
    await page.getByRole('button', { name: 'n3, down' }).waitFor();
    expect(await page.locator('.steps code').last().textContent()).toBe('kill n3');
  });

  test('holds back the point of a step without a verdict, for a time that the speed sets', async () => {
    const page = await openSite(390);
    await page.clock.install({ time: 0 });
    await page.clock.pauseAt(3_600_000);
    await page.getByRole('link', { name: 'Start the tour' }).click();
    const speed = page.getByTitle('Speed');
    await speed.waitFor();
    const at = await page.evaluate<number>(`[...document.querySelectorAll('.screen')].findIndex((one) =>
      one.matches(':has(.picture):has(pre:not(.picture) .point):not(:has(.verdict))'))`);
    expect(at).toBeGreaterThan(0);
    while (!(await page.locator('.screen').nth(at).isVisible())) await page.keyboard.press('ArrowRight');
    const [text, picture] = [page.locator('.shown pre:visible').first(), page.locator('.picture:visible')];
    const [during, box] = [await text.innerText(), await picture.boundingBox()];
    await page.keyboard.press('ArrowRight');
    expect(during).toContain('$ replab');
    expect(during).not.toContain((await text.innerText()).trim().split('\n').at(-1));
    expect((await picture.boundingBox())!.y).toBe(box!.y);
    const countTicks = async (keys: string, tickMs: number): Promise<number> => {
      for (const key of keys) await page.keyboard.press(key);
      let ticks = 0;
      for (; await page.locator('.playing').isVisible(); ticks += 1) await page.clock.runFor(tickMs);
      return ticks;
    };
    const ticks = await countTicks('-m', 4000);
    expect(ticks).toBeGreaterThan(1);
    expect(await countTicks('++++m', 500)).toBe(ticks);
    await speed.click();
    expect(await speed.textContent()).toBe('0.5x');
  });

  test.for([
    [1280, 'On no node', /^On no node.*this happened\s*your prediction$/s],
    [390, 'On n1 only', /^On n1 only\.\s*your prediction\s*On no node.*this happened$/s],
  ] as const)('at %i px, takes an answer, and judges it after the play', async ([width, option, verdict]) => {
    const page = await openSite(width);
    await page.clock.install({ time: 0 });
    await page.clock.pauseAt(3_600_000);
    await page.getByRole('link', { name: 'Start the tour' }).click();
    const next = page.getByRole('button', { name: 'Next →' });
    const goTo = async (selector: string): Promise<void> => {
      await next.waitFor();
      while ((await page.locator(`.shown ${selector}`).count()) === 0)
        await page.keyboard.press('ArrowRight');
    };
    await goTo('button');
    await page.getByRole('button', { name: option }).click();
    await goTo('.verdict');
    const pictures = new Set<string>();
    while (await page.locator('.playing').isVisible()) {
      expect(await page.locator('.shown').innerText()).not.toMatch(/this happened|answer is|loses confirmed/);
      pictures.add(await page.locator('.picture:visible').innerText());
      await page.clock.runFor(1000);
    }
    expect(pictures.size).toBeGreaterThan(1);
    expect((await page.locator('.verdict:visible').innerText()).trim()).toMatch(verdict);
    const overflows = `[...document.querySelectorAll('html, .shown')].map((one) => one.scrollWidth - one.clientWidth)`;
    expect(await page.evaluate(overflows)).toEqual([0, 0]);
    expect(await page.locator('.picture:visible').innerText()).not.toContain('…');
    const fonts = await page.evaluate<string[]>(
      `[...document.querySelectorAll('.screen :is(.story, pre:not(.picture))')]
        .map((one) => getComputedStyle(one)).map(({ fontSize, fontFamily }) => fontSize + ' ' + fontFamily)`,
    );
    expect(new Set(fonts).size).toBe(1);
    expect(Number.parseFloat(fonts[0]!)).toBeGreaterThanOrEqual(14);
    await goTo('[rel=next]');
    expect(await page.locator('.shown code').allInnerTexts()).toEqual([
      'replab lab run failover-lost-writes',
      'replab challenge failover',
    ]);
    await page.locator('.shown').getByRole('link', { name: 'Can a failover lose' }).click();
    await page.getByRole('button', { name: 'put order lamp' }).waitFor();
  });

  test('unfolds a diagram that names faults in words, with no edge of a bar through a name', async () => {
    const page = await openSite(1280);
    await page.getByRole('link', { name: 'Start the tour' }).click();
    await page.locator('.surface').waitFor({ state: 'attached' });
    expect(await page.locator('.timeline').isVisible()).toBe(false);
    await page.getByText('The full report of this run').click();
    await page.locator('.surface .diagram').waitFor();
    expect(await page.locator('.surface .band.faults').first().textContent()).toMatch(
      /^copies from n1 .* lost/,
    );
    const crossed = await page.evaluate(`[...document.querySelectorAll('.band:has(text)')].filter((band) => {
      const [bar, name] = [...band.children].map((one) => one.getBBox());
      return bar.width < name.width && bar.y < name.y + name.height / 2;
    }).map((band) => band.textContent)`);
    expect(crossed).toEqual([]);
  });
});
