import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { PageData } from '../../../../src/app/report/page/page-data.ts';
import { renderPage, renderSlide } from '../../../../src/app/report/page/render-page.ts';
import { inlineStyle } from '../../../../src/app/report/page/slide/inline-style.ts';
import {
  findOverlaps,
  hasBrowser,
  launchBrowser,
  openPage,
  readLabels,
  waitForDrawing,
  windowSize,
  type OpenedPage,
} from '../../../support/browser.ts';
import { makePage, sampleTimeline } from './sample-page.ts';

describe.skipIf(!hasBrowser())('a page in a browser', () => {
  let browser: Browser;
  let folder: string;
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'replab-page-'));
    browser = await launchBrowser();
  });
  afterAll(async () => {
    rmSync(folder, { recursive: true });
    await browser.close();
  });

  type Options = Pick<BrowserContextOptions, 'viewport' | 'colorScheme' | 'javaScriptEnabled' | 'hasTouch'>;

  /** A new window costs more than a second of processor time, so tests load their page into the same one. */
  let shared: OpenedPage | undefined;

  async function loadInShared(file: string, { viewport, colorScheme = 'light' }: Options, hash: string) {
    shared ??= await openPage(browser, file);
    const { page } = shared;
    await page.mouse.move(0, 0);
    await page.setViewportSize(viewport ?? windowSize);
    await page.emulateMedia({ media: null, colorScheme });
    await page.goto(pathToFileURL(file).href);
    await waitForDrawing(page);
    if (hash !== '') await page.goto(pathToFileURL(file).href + hash);
    await waitForDrawing(page);
    return shared;
  }

  /** Every test also fails if its page logs an error or makes a request. */
  async function open(
    options: Options = {},
    data: PageData = makePage(sampleTimeline),
    hash = '#scenes-1-2',
  ) {
    const file = join(folder, 'page.html');
    writeFileSync(file, await renderPage(data));
    const needsOwnWindow = 'javaScriptEnabled' in options || 'hasTouch' in options;
    const earlierProblems = needsOwnWindow ? 0 : (shared?.problems.length ?? 0);
    const { page, problems } = await (needsOwnWindow
      ? openPage(browser, file, options, hash)
      : loadInShared(file, options, hash));
    onTestFinished(async () => {
      if (needsOwnWindow) await page.close();
      expect(problems.slice(earlierProblems)).toEqual([]);
    });
    return page;
  }

  async function read(page: Page, selector: string): Promise<string> {
    await waitForDrawing(page);
    return (await page.locator(selector).allTextContents()).join('\n');
  }

  async function findCentre(page: Page, selector: string): Promise<[number, number]> {
    await page.locator(selector).first().scrollIntoViewIfNeeded();
    const { x, y, width, height } = (await page.locator(selector).first().boundingBox())!;
    return [x + width / 2, y + height / 2];
  }

  test.for([
    ['with scripts', {}],
    ['without scripts', { javaScriptEnabled: false }],
    ['in a narrow window', { viewport: { width: 380, height: 700 } }],
  ] as const)('opens on scene 1, has a URL for scene 2, and labels its burst, %s', async ([, options]) => {
    const page = await open(options, undefined, '');
    const first = ['put x at-1000 → ok'];
    expect(await readLabels(page, 'alice')).toEqual(first);
    await page.getByRole('link', { name: '2 after' }).click();
    await expect
      .poll(() => readLabels(page, 'alice'))
      .toEqual([
        'get seat → at-5000 #1',
        'put seat at-5000 → ok, but lost',
        'put seat at-5006 → ok #1',
        'put y at-5018 → refused',
        'put y at-5024 → unknown',
        'put y at-9000 → ok',
      ]);
    expect(page.url()).toMatch(/#scene-2$/);
    expect(await findOverlaps(page)).toEqual([]);
    expect(await page.locator('figcaption').first().textContent()).toContain('Time is not to scale');
    expect(await page.locator('.lost-writes').innerText()).toContain('ok, then lost: discarded by n1');
    expect(await page.evaluate('document.documentElement.scrollWidth <= innerWidth')).toBe(true);
    await page.goBack();
    await expect.poll(() => readLabels(page, 'alice')).toEqual(first);
    await page.goForward();
    await expect.poll(() => readLabels(page, 'alice')).toHaveLength(6);
  });

  test('a lesson shows one screen at a time, and plays its motion unless the reader wants none', async () => {
    const plain = { place: '', heading: '', story: [], text: [], picture: [], motion: null };
    // The first frame stays for longer than the test.
    const motion = { lines: [['<b>first'], ['second']], frames: [[0]], frameMs: 1e6, stops: [[0], [1]] };
    const lesson = [
      { ...plain, story: [{ kind: 'text', markdown: 'Who wins?' }] },
      { ...plain, picture: [[['bad', 'end']]], motion },
    ] as const;
    const page = await open(
      { viewport: { width: 1280, height: 720 } },
      makePage(sampleTimeline, { lesson }),
      '',
    );
    const press = async (key: string): Promise<string> => {
      await page.keyboard.press(key);
      return (await page.locator('.screen:visible').innerText()).trim();
    };
    expect((await page.locator('.timeline').boundingBox())!.y).toBeGreaterThanOrEqual(720);
    const seen = [];
    for (const key of ['ArrowLeft', 'Space', 'n', 'n', 'n', 'm', 'ArrowLeft']) seen.push(await press(key));
    expect(seen).toEqual(['Who wins?', '<b>first', '<b>first', 'second', 'end', '<b>first', 'Who wins?']);
    await page.emulateMedia({ reducedMotion: 'reduce' });
    await page.getByRole('button', { name: 'Next →' }).click();
    expect(await press('ArrowRight')).toBe('end');
  });

  test('keys zoom, move and follow, without a click before them', async () => {
    const page = await open();
    const press = async (selector: string, ...keys: string[]): Promise<string> => {
      for (const key of keys) await page.keyboard.press(key);
      return await read(page, selector);
    };
    const left = Array.from({ length: 10 }, () => 'ArrowLeft');
    expect(await press('[data-lane=alice] .flag', '+', '+', ...left)).toBe('put x at-1000 → ok');
    expect(await press('figcaption', '0')).toContain('7 operations');
    expect(await press('.details', 'n', 'n', 'n')).toMatch(/position 2:2.*append 2:2 n2 → n3/);
    expect(await read(page, '[data-lane=alice] .followed')).toBe('put seat at-5006 → ok #1');
    expect(await page.locator('.front .message.delivered').count()).toBeGreaterThan(0);
    expect(await press('.details', 'l')).toMatch(/discarded by n1.*held, arrived after 3.00 s.*: lost/);
    expect(await press('.details', 'c')).toContain('The read is stale.');
    expect(await press('.details', 'Escape')).toBe('');
    expect(await press('figcaption', 's')).toContain('1 operation and');
    expect(await press('figcaption', 't')).not.toContain('not to scale');
  });

  test('the pointer selects, shows values, zooms and moves; a plain wheel scrolls the page', async () => {
    const page = await open({ viewport: { width: 1280, height: 800 } });
    await page.mouse.click(...(await findCentre(page, '.diagram .message.delayed:not(.solid)')));
    expect(await read(page, '.details')).toContain('delayed, arrived after 299 ms');
    await page.locator('[data-lane=alice] .flag.gone').click();
    expect(await read(page, '.details b')).toBe('put seat at-5000');
    await page.getByRole('button', { name: 'Close' }).click();
    await waitForDrawing(page);

    expect(await page.locator('.chart').isVisible()).toBe(false);
    await page.getByRole('button', { name: 'Plots' }).click();
    const [x, y] = await findCentre(page, '.chart');
    await page.mouse.move(x, y);
    expect(await read(page, '.tip')).toContain('n3: 7 entries');
    const readView = async (): Promise<(string | null)[]> => [
      await read(page, '.ruler'),
      await page.locator('.chart .series').getAttribute('d'),
    ];
    const whole = await readView();
    await page.keyboard.down('Control');
    await page.mouse.wheel(0, -100);
    await page.keyboard.up('Control');
    await expect.poll(async () => (await readView())[0]).not.toBe(whole[0]);
    const zoomed = await readView();
    expect(zoomed[1]).not.toBe(whole[1]);
    await page.mouse.down();
    await page.mouse.move(x + 200, y);
    await page.mouse.up();
    const moved = await readView();
    expect(moved[0]).not.toBe(zoomed[0]);
    const scrolled = await page.evaluate<number>('scrollY');
    await page.mouse.wheel(0, 100);
    await expect.poll(() => page.evaluate('scrollY')).toBeGreaterThan(scrolled);
    expect(await readView()).toEqual(moved);
  });

  test('the panel of a selection covers no lane, and no tip repeats it', async () => {
    const page = await open({ viewport: { width: 1366, height: 600 } });
    const label = page.locator('[data-lane=alice] .flag.gone');
    await label.click();
    await waitForDrawing(page);
    const [diagram, panel] = await Promise.all(
      ['.diagram', '.details'].map((one) => page.locator(one).boundingBox()),
    );
    expect(diagram!.y).toBeGreaterThan(0);
    expect(diagram!.y + diagram!.height).toBeLessThanOrEqual(panel!.y);
    await label.hover();
    expect(await page.locator('.tip').isVisible()).toBe(false);
  });

  test('two fingers zoom, also while the figure is drawn again', async () => {
    const page = await open({ hasTouch: true });
    const [x, y] = await findCentre(page, '.diagram');
    const session = await page.context().newCDPSession(page);
    let before = '';
    for (const spread of [40, 80, 160]) {
      const touchPoints = [-1, 1].map((id) => ({ id: id + 1, x: x + id * spread, y }));
      const type = before === '' ? 'touchStart' : 'touchMove';
      await session.send('Input.dispatchTouchEvent', { type, touchPoints });
      await expect.poll(() => read(page, '.ruler')).not.toBe(before);
      before = await read(page, '.ruler');
    }
  });

  test('filters, scenes and links change the view', async () => {
    const page = await open();
    expect(await read(page, 'figcaption')).toContain('7 operations and 6 messages');
    await page.getByRole('button', { name: 'Zoom and filter' }).click();
    await page.getByLabel('heartbeat').check();
    expect(await read(page, 'figcaption')).toContain('7 operations and 7 messages');
    await page.getByLabel('Filter by key').pressSequentially('seat');
    expect(await read(page, 'figcaption')).toContain('3 operations and 3 messages');
    await page.getByLabel('Filter by key').clear();
    await page.getByRole('link', { name: '1 before' }).click();
    expect(await read(page, '[data-lane=alice] .flag')).toBe('put x at-1000 → ok');
    await page.getByRole('link', { name: '#1 violates' }).click();
    await waitForDrawing(page);
    expect(await readLabels(page, 'alice', '.followed')).toEqual([
      'get seat → at-5000 #1',
      'put seat at-5006 → ok #1',
    ]);
    await page.getByRole('link', { name: 'Kinds of messages' }).click();
    expect(await page.getByText('It carries writes.').isVisible()).toBe(true);
    await page.locator('.command a').click();
    expect(await read(page, '[data-lane=alice] .flag')).toBe('put y at-9000 → ok');
  });

  test('the button saves the slide that the command writes, in the looks of the page', async () => {
    const page = await open({}, undefined, '#scene-2');
    const saving = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Save as SVG' }).click();
    const saved = await saving;
    expect(saved.suggestedFilename()).toBe('page-scene-2.svg');
    const svg = readFileSync(await saved.path(), 'utf8');
    expect(svg).toBe(await renderSlide(makePage(sampleTimeline).runs[0]!, 0, 1));
    expect(svg).not.toMatch(/var\(|color-mix|currentColor|undefined|NaN|class=|<style/i);

    const paths = await page.evaluate<{ style: string; stroke: string; opacity: string }[]>(`
      [...document.querySelectorAll('.back path:not(.solid)')].map((path) => {
        const { stroke, opacity } = getComputedStyle(path);
        return { style: path.getAttribute('class'), stroke, opacity };
      })`);
    const css = (await page.locator('style').textContent())!;
    expect(paths.length).toBeGreaterThan(10);
    for (const { style, stroke, opacity } of paths) {
      const plain = inlineStyle(`<svg class="slide"><path class="${style}"/></svg>`, css);
      expect(plain, style).toContain(
        `stroke="#${Buffer.from(stroke.match(/\d+/g)!.map(Number)).toString('hex')}"`,
      );
      expect(Number(/ opacity="(.*?)"/.exec(plain)?.[1] ?? 1), style).toBe(Number(opacity));
    }
  });

  test('follows the theme of the system until the switch is used, and prints on white', async () => {
    const page = await open({ colorScheme: 'dark' });
    const isWhite = async (): Promise<boolean> =>
      (await page.evaluate('getComputedStyle(document.body).backgroundColor')) === 'rgb(255, 255, 255)';
    expect(await isWhite()).toBe(false);
    await page.getByRole('button', { name: 'Theme' }).click();
    expect(await isWhite()).toBe(true);
    await page.getByRole('button', { name: 'Theme' }).click();
    expect(await isWhite()).toBe(false);
    await page.emulateMedia({ media: 'print' });
    expect(await isWhite()).toBe(true);
  });

  test('shows hostile strings as text', async () => {
    const attack = `"'></script></title><img src=//a.invalid onerror=alert(1)><!--\u001b\u202e\ud800`;
    const markdown = [
      '<script>alert(1)</script>',
      `a <code><img src=x> ${attack}`,
      '[link](javascript:alert(1)) <javascript:alert(1)> ![<img src=x>](https://a.invalid/a.png)',
      '```"><img src=x>\n<img src=x>\n```',
      '**bold** [web](https://example.org/"onclick="alert(1))',
    ].join('\n\n');
    const free =
      /^(title|text|name|value|loss|detail|means|claim|standing|unit|comment|output|result|version|\d+)$/;
    const data = JSON.parse(JSON.stringify(makePage(sampleTimeline)), (name, value: unknown) =>
      typeof value === 'string' && free.test(name) ? attack + '漢'.repeat(name === 'text' ? 1e6 : 1) : value,
    ) as PageData;
    const [run] = data.runs;
    const page = await open(
      {},
      { ...data, runs: [{ ...run!, story: [...run!.story, { kind: 'text', markdown }] }] },
    );
    await page.locator('.flag').first().click();
    expect(await read(page, '.details b')).toContain(String.raw`onerror=alert(1)><!--\u001b\u202e�漢`);
    expect(
      await page.locator('img, [onerror], [onclick], a:not([href^="#"], [href^="https://"])').count(),
    ).toBe(0);
    expect(await page.locator('script').count()).toBe(2);
    expect(await read(page, '.story strong')).toBe('bold');
    expect(await read(page, '.story')).toContain('<script>alert(1)</script>');
    expect(await findOverlaps(page)).toEqual([]);
    expect((await page.content()).length).toBeLessThan(1e6);

    const svg = await renderSlide({ ...run!, title: `\uffff\0]]>&${attack}` }, 0, 1);
    const names = await page.evaluate<string[]>(`[...new DOMParser()
      .parseFromString(${JSON.stringify(svg)}, 'image/svg+xml').querySelectorAll('*')].map((one) => one.localName)`);
    expect(new Set(names)).toEqual(new Set(['svg', 'title', 'rect', 'text', 'tspan', 'g', 'path', 'line']));
  });
});
