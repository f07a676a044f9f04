import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { examples } from '../../src/app/labs/playground/examples.ts';
import { playModes } from '../../src/app/labs/playground/setup.ts';
import { createRng } from '../../src/lib/rng.ts';
import { hasBrowser, launchBrowser } from '../support/browser.ts';
import { enterTempDir, tempDir } from '../support/until.ts';
import { shell } from './replab.ts';

const own = shell();
const dir = tempDir();
let written: { file: string; url: string };
beforeAll(async () => {
  written = await own.json('playground', join(dir, 'a playground.html'));
});

test('the playground is one file of under 250 kB gzipped, and replaces no other kind of file', async () => {
  expect(gzipSync(readFileSync(written.file)).length).toBeLessThan(250_000);

  const notes = join(dir, 'notes.md');
  writeFileSync(notes, 'mine');
  expect(await own.say(['playground', notes])).toMatchObject({ exit: 3 });
  expect(readFileSync(notes, 'utf8')).toBe('mine');
});

test('it replaces only an earlier playground', async () => {
  enterTempDir();
  const file = 'replab-playground.html';
  writeFileSync(file, '<title>mine</title>');
  expect(await own.say(['playground'])).toMatchObject({
    exit: 3,
    stderr: expect.stringContaining("replab's own playground"),
  });
  expect(readFileSync(file, 'utf8')).toBe('<title>mine</title>');

  expect(await own.json('playground', 'new.html')).toMatchObject({ replaced: false });
  expect(await own.ok('playground', 'new.html')).toMatch(/^replaced new\.html/);
});

/** Presses a button, by a click or by Tab and Enter. */
type Press = (page: Page, name: string | RegExp) => Promise<void>;

const click: Press = (page, name) => page.getByRole('button', { name }).first().click();

const type: Press = async (page, name) => {
  const focused = page.getByRole('button', { name }).first().and(page.locator(':focus'));
  for (let tabs = 0; (await focused.count()) === 0; tabs += 1) {
    if (tabs > 60) throw new Error(`Tab does not reach ${name}`);
    await page.keyboard.press('Tab');
  }
  await page.keyboard.press('Enter');
};

async function skipToRest(page: Page) {
  await page.getByRole('slider').press('End');
  await page.getByText('at rest', { exact: true }).waitFor();
}

/** Each choice is a node and an entry of its menu, such as `n1 Kill`. */
async function choose(page: Page, press: Press, ...choices: string[]) {
  for (const choice of choices) {
    const [node, action] = choice.split(' ');
    await press(page, new RegExp(`^${node},`));
    // In a menu, the command follows the label.
    await press(page, new RegExp(`^${action} .*(?:${node}|f\\d)`));
    await skipToRest(page);
  }
}

/** `page.url()` can still have the address from before the last `replaceState`. */
function readAddress(page: Page) {
  return page.evaluate<string>('location.href');
}

function readStory(page: Page) {
  return page.evaluate<string[]>(`[...document.querySelectorAll('.steps button')].map((step) =>
    [...step.querySelectorAll('code, b')].map((part) => part.textContent).join(' '))`);
}

describe.skipIf(!hasBrowser())('in Chromium', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser.close());

  /** The test fails if the page logs an error, or makes a request. */
  async function open(url = `${written.url}#up=`, options: BrowserContextOptions = {}) {
    const page = await browser.newPage({ viewport: { width: 1280, height: 800 }, offline: true, ...options });
    const problems: string[] = [];
    page.on('console', (message) => problems.push(message.text()));
    page.on('pageerror', ({ message }) => problems.push(message));
    page.on('request', (request) => request.url().startsWith(written.url) || problems.push(request.url()));
    onTestFinished(async () => {
      await page.close();
      expect(problems).toEqual([]);
    });
    await page.goto(url);
    return page;
  }

  describe.for([
    { by: 'clicks', press: click },
    { by: 'keys', press: type },
  ])('by $by', ({ press }) => {
    test('a failover loses a write, and the link shows that in a new tab', async () => {
      const page = await open();
      await choose(page, press, 'n1 Write', 'n1 Isolate', 'n1 Write', 'n1 Kill', 'n2 Promote', 'n2 Read');
      const story = await readStory(page);
      expect(story).toEqual([
        'put fruit apple --at n1 ok',
        'isolate n1',
        'put fruit pear --at n1 ok LOST',
        'kill n1',
        'promote n2',
        'get fruit --at n2 apple',
      ]);

      const shared = await open(await readAddress(page));
      await skipToRest(shared);
      expect(await readStory(shared)).toEqual(story);
      expect(await shared.getByRole('alert').count()).toBe(0);
    });

    test('the last write wins', async () => {
      const page = await open();
      await page.getByLabel('single-leader').press('ArrowRight');
      await choose(page, press, 'n2 Isolate', 'n1 Write', 'n2 Write', 'n2 Reconnect', 'n1 Read');
      expect(await readStory(page)).toEqual([
        'isolate n2',
        'put fruit apple --at n1 ok LOST',
        'put fruit pear --at n2 ok CONFLICT',
        'heal f1',
        'get fruit --at n1 pear',
      ]);
    });

    test('a stale read repairs its node', async () => {
      const page = await open(`${written.url}#up=--mode+leaderless`);
      await page.getByLabel('Read quorum').selectOption('1');
      await choose(page, press, 'n1 Write', 'n3 Kill', 'n1 Write', 'n3 Start', 'n3 Read', 'n3 Read');
      expect((await readStory(page)).slice(-2)).toEqual([
        'get fruit --at n3 apple STALE',
        'get fruit --at n3 pear',
      ]);
    });

    test('a task says what a wrong order misses, and accepts the right one', async () => {
      const page = await open(`${written.url}#task=try-single-leader`);
      for (const line of ['put order lamp', 'isolate n1', 'failover']) await press(page, line);
      await skipToRest(page);
      await page.getByText('Not solved. No acknowledged write is lost yet.').waitFor();

      await press(page, 'Try another order');
      for (const line of ['isolate n1', 'put order lamp', 'failover']) await press(page, line);
      await skipToRest(page);
      await page.getByText('✓ Solved.').waitFor();
      expect(await page.getByRole('img', { name: 'met', exact: true }).count()).toBe(3);
      expect(await page.locator('.next-steps').textContent()).toBe('Next: Last write wins');
    });
  });

  test('the first example plays by itself, except under reduced motion, and a click takes over', async () => {
    const page = await open(written.url);
    await page.locator('.steps', { hasText: 'n1 is cut off' }).waitFor();
    await page.getByRole('button', { name: /^n1,/ }).click();
    await click(page, /^Kill/);
    await click(page, 'Promote a follower');
    await page.locator('.health', { hasText: 'n2 is the leader' }).waitFor();
    expect((await readStory(page)).slice(-2)).toEqual(['kill n1', 'failover']);
    await page.goBack();
    await page.getByRole('heading', { name: examples[0]!.question }).waitFor();

    const still = await open(written.url, { reducedMotion: 'reduce' });
    expect(await still.locator('.play').textContent()).toBe('Replay');
    expect(await still.locator('.caption').textContent()).toBe(examples[0]!.lesson);
  });

  test('a card opens its example, and "Now try" ends with its own lesson', async () => {
    const page = await open(written.url);
    expect(await page.getByRole('link', { name: /\?$/ }).count()).toBe(examples.length + 3);
    await page.getByRole('link', { name: 'Can a failover lose' }).click();
    await skipToRest(page);
    await click(page, 'Now try 1 synchronous follower');
    await skipToRest(page);
    expect(await page.locator('.caption').textContent()).toContain('No acknowledged write was lost.');

    // The same setting by hand has the same outcome.
    await page.goBack();
    await page.getByLabel('Synchronous').selectOption('1');
    await skipToRest(page);
    expect(await page.locator('.caption').textContent()).toMatch(/^No acknowledged write was lost/);
  });

  test('the caption names the messages of the protocol only under Step', async () => {
    const page = await open(`${written.url}#up=&do=put+a+b`);
    const sentence = 'n1 acknowledges "b" at once, and then replicates it.';
    await page.getByRole('slider').press('Home');
    await click(page, 'Step');
    expect(await page.locator('.caption').textContent()).toBe(`${sentence}n1 sends "b" to n2 and n3.`);
    await page.getByRole('slider').press('ArrowRight');
    expect(await page.locator('.caption').textContent()).toBe(sentence);
  });

  test("a teacher's value, title and note stay text, also in the link", async () => {
    const [value, title, note] = ['<i>東京</i> & $1', '<img src=x> "Урок"', 'Why?\n</p><script>1</script>'];
    const page = await open();
    await click(page, /^n1,/);
    await page.getByLabel('Your own value').fill(value);
    await page.keyboard.press('Enter');
    await page.getByText('Title and note').click();
    await page.getByLabel('Title').fill(title);
    await page.getByLabel('Note').fill(note);

    const shared = await open(`${await readAddress(page)}.`);
    await skipToRest(shared);
    await shared.getByRole('button', { name: `n3, follower, has ${value}` }).waitFor();
    expect(await shared.locator('.heading h2, .story-note').allTextContents()).toEqual([title, note]);
    expect(await shared.locator('.real pre').textContent()).toContain(`# '${title}'\n`);
    expect(await shared.getByRole('alert').count()).toBe(0);
  });

  test.for([
    { width: 390, height: 844 },
    { width: 844, height: 390 },
    { width: 1280, height: 800 },
  ])(
    'at $width×$height, the drawing, the lesson and its button are on the first screen',
    async (viewport) => {
      const page = await open(`${written.url}?end#example=split-brain`, { viewport });
      for (const selector of ['.stage', '.caption', '.next-steps']) {
        const { y, height } = (await page.locator(selector).boundingBox())!;
        expect(y + height, selector).toBeLessThanOrEqual(viewport.height);
      }
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(viewport.width);
    },
  );

  test('on a phone, a visitor drops a message and cuts a link', async () => {
    const phone = { viewport: { width: 390, height: 844 }, reducedMotion: 'reduce' } as const;
    const page = await open(`${written.url}#up=&do=put+fruit+fig`, phone);
    await page.getByRole('slider').press('Home');
    await click(page, 'Step');
    await click(page, 'Message "fig" from n1 to n3');
    await click(page, 'Drop');
    await skipToRest(page);
    await click(page, 'Link between n1 and n2');
    await click(page, /^Cut/);

    expect(await readStory(page)).toEqual(['put fruit fig ok', 'drop "fig" to n3', 'cut n1,n2:n1,n2']);
    expect(await page.locator('.real pre').textContent()).toContain('# Not possible: no command drops');
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
  });

  test('another setting keeps the timing or is refused, and Back restores discarded steps', async () => {
    const page = await open(`${written.url}?end#up=&do=put+a+b&do=12~kill+n1&do=promote+n2`);
    const story = ['put a b ok LOST', 'kill n1', 'promote n2'];
    await page.getByLabel('Fencing').selectOption('off');
    await page.getByLabel('Failover').selectOption('quorum');
    expect(await page.getByRole('alert').textContent()).toContain('quorum needs fencing=on');
    expect(await page.getByLabel('Failover').inputValue()).toBe('manual');
    await skipToRest(page);
    expect(await readStory(page)).toEqual(story);

    await page.getByRole('slider').press('Home');
    await choose(page, click, 'n2 Read');
    expect(await readStory(page)).toEqual(['get a --at n2 nothing']);
    await page.goBack();
    await page.getByRole('button', { name: 'promote n2' }).waitFor();
    await skipToRest(page);
    expect(await readStory(page)).toEqual(story);
  });

  test.for(playModes)('no random click in %s mode throws', { tags: 'full' }, async (mode) => {
    const page = await open(`${written.url}#up=--mode+${mode}+--nodes+5`);
    const rng = createRng(mode);
    const draws = Array.from({ length: 15 }, () => [rng.next(), rng.next(), rng.next()]);
    await page.evaluate(`for (const [time, target, action] of ${JSON.stringify(draws)}) {
      const pick = (selector, share) => [...document.querySelectorAll(selector)].at(share * document.querySelectorAll(selector).length);
      const slider = document.querySelector('[type=range]');
      slider.value = slider.max - time * 3000;
      slider.dispatchEvent(new Event('input'));
      pick('[data-node], [data-flight], .handle[data-link^=n1]', target).click();
      pick('dialog button[value]', action).click();
    }`);
    expect((await readStory(page)).length).toBeGreaterThan(3);
  });

  test('a bad link says why, shows its text as text, and leaves a cluster to play with', async () => {
    const page = await open(`${written.url}#up=&do=<img+src=x>`);
    expect(await page.getByRole('alert').textContent()).toBe(
      'This link cannot be played. "<img src=x>": the playground has no such command.',
    );
    await choose(page, click, 'n1 Write');
    expect(await readStory(page)).toEqual(['put fruit apple --at n1 ok']);
  });
});
