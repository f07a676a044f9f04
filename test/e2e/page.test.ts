// @module-tag full
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { findOverlaps, hasBrowser, launchBrowser, openPage, readLabels } from '../support/browser.ts';
import { tempDir, until } from '../support/until.ts';
import { cluster, shell } from './replab.ts';

interface HistoryLine {
  readonly type?: string;
  readonly f?: string;
  readonly process?: unknown;
  readonly final?: boolean;
}

/** The lines of clients, without a last line that is still being written. */
function readClientLines(history: string): HistoryLine[] {
  const lines = readFileSync(history, 'utf8').split('\n').slice(0, -1);
  return lines
    .map((line) => JSON.parse(line) as HistoryLine)
    .filter(({ process }) => typeof process === 'number');
}

async function readTotals(page: Page): Promise<Record<string, number>> {
  const names = await page.locator('.timeline > .totals dt').allTextContents();
  const values = await page.locator('.timeline > .totals dd').allTextContents();
  return Object.fromEntries(names.map((name, i) => [name, Number(values[i]!.replaceAll(',', ''))]));
}

describe.skipIf(!hasBrowser())('the page of a real run, in a browser', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser.close());

  test('split-brain shows two leaders, the writes of each, and the lost ones', async () => {
    const file = join(tempDir(), 'out.html');
    const slide = file.replace(/html$/, 'svg');
    await shell().ok('lab', 'run', 'split-brain', '--ci', '--report', slide, '--report', file);
    expect(readFileSync(slide, 'utf8')).toMatch(/^<\?xml[^]*(cut off|network is split)/);
    for (const javaScriptEnabled of [true, false]) {
      const viewport = { width: 1280, height: 720 };
      const { page, problems } = await openPage(browser, file, { javaScriptEnabled, viewport });
      expect(await page.locator('.result:visible').textContent()).toMatch(/Alice.*Bob/);
      const { y, height } = (await page.locator('.diagram:visible').boundingBox())!;
      const top = (await page.locator('.timeline').boundingBox())!.y;
      expect(top).toBeGreaterThanOrEqual(viewport.height);
      expect(y + height - top).toBeLessThanOrEqual(viewport.height);
      const screens = (await page.locator('.screen').allTextContents()).join('\n');
      expect(screens).toMatch(/Predict[^]*n1 ★ leader[^]*✓ this happened[^]*Explain/);
      if (javaScriptEnabled) {
        expect(await page.locator('.screen:visible').innerText()).not.toContain('✓');
        const replay = page.getByRole('button', { name: 'Replay' });
        for (let i = 0; i < 5 && (await replay.isDisabled()); i += 1) await page.keyboard.press('ArrowRight');
        expect(await replay.isEnabled()).toBe(true);
      }
      const alarms = await page.locator('.diagram .band.alarms').allTextContents();
      expect(alarms[0]).toMatch(/2 nodes lead: n1, n[23]/);
      expect(await readLabels(page, 'bob', '.write')).toEqual([expect.stringMatching(/seat-12.Bob → ok/)]);
      expect(await readLabels(page, 'alice', '.gone')).toEqual([
        expect.stringMatching(/seat-12.Alice → ok, but lost/),
        expect.stringMatching(/seat-13.Alice → ok, but lost/),
      ]);
      expect(await page.locator('.lost-writes').textContent()).toMatch(
        /n1 acknowledged it after n[23] took over/,
      );
      expect(await page.locator('.lost-writes tbody tr').count()).toBe(3);
      expect(await page.locator('.diagram .message.held').count()).toBeGreaterThan(0);
      expect(await findOverlaps(page)).toEqual([]);
      expect(problems).toEqual([]);
      await page.close();
    }
  });

  test('the numbers of a load equal those of its history', async () => {
    const { ok, json } = await cluster();
    const { history } = await json<{ history: string }>(
      'load',
      'register',
      '--background',
      '--rate',
      '300/s',
    );
    await until('the load is too large to draw one by one', () => readClientLines(history).length > 600);
    await ok('kill', 'n1');
    await until('an operation is refused', () =>
      readClientLines(history).some(({ type }) => type === 'fail'),
    );
    await ok('start', 'n1');
    await ok('wait', 'caught-up');
    await ok('load', 'stop');
    const file = join(tempDir(), 'load.html');
    await ok('report', 'l1', '-o', file);

    const lines = readClientLines(history);
    const countLines = (type: string, f?: string): number =>
      lines.filter((line) => !line.final && line.type === type && (f === undefined || line.f === f)).length;
    const { page, problems } = await openPage(browser, file);
    expect(await readTotals(page)).toMatchObject({
      operations: countLines('invoke'),
      'answered reads': countLines('ok', 'read'),
      'acknowledged writes': countLines('ok', 'write'),
      refused: countLines('fail'),
      'outcome unknown': countLines('info'),
    });
    // The script counts the operations that it has unpacked.
    const finals = lines.filter(({ type, final }) => type === 'invoke' && final).length;
    expect(await page.locator('figcaption').textContent()).toContain(
      `In view: ${countLines('invoke').toLocaleString('en')} operations, ${finals} final reads`,
    );
    expect(await page.locator('.chart').first().isVisible()).toBe(true);
    expect(await page.locator('.diagram .band.down').count()).toBe(1);
    expect(problems).toEqual([]);
  });
});
