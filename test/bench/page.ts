import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { renderPage } from '../../src/app/report/page/render-page.ts';
import { makeLoad, makePage } from '../app/report/page/sample-page.ts';
import { hasBrowser, launchBrowser, openPage } from '../support/browser.ts';
import type { Bench } from './cluster.ts';
import { median, repeat, timed, type Figure } from './measure.ts';

/** Zooms in ten times and out again. Each time lasts from the key to the end of the frame that shows the new view. */
const zoomScript = `(async () => {
  const times = [];
  for (const key of '++++++++++----------') {
    const start = performance.now();
    document.querySelector('.surface').dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true }));
    await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
    times.push(performance.now() - start);
  }
  return times;
})()`;

/** The page of a report with 100,000 operations and messages, beside one with 1,000. */
export async function pageCost(_bench: Bench, runs: number): Promise<readonly Figure[]> {
  if (!hasBrowser()) return [];
  const folder = mkdtempSync(join(tmpdir(), 'replab-page-'));
  const browser = await launchBrowser();
  try {
    const file = join(folder, 'page.html');
    const pairs = await repeat(runs, async () => ({
      small: await measurePage(browser, file, 1000),
      large: await measurePage(browser, file, 100_000),
    }));
    return (['size', 'write', 'open', 'zoom', 'slowest zoom'] as const).flatMap((name): Figure[] => [
      {
        name: `page of 100,000 events: ${name}`,
        unit: name === 'size' ? 'kB' : 'ms',
        values: pairs.map(({ large }) => large[name]),
      },
      {
        name: `page of 100,000 / of 1,000 events: ${name}`,
        unit: 'x',
        values: pairs.map(({ large, small }) => large[name] / small[name]),
      },
    ]);
  } finally {
    await browser.close();
    rmSync(folder, { recursive: true });
  }
}

async function measurePage(browser: Browser, file: string, events: number) {
  const data = makePage(makeLoad(events));
  const written = await timed(() => renderPage(data));
  writeFileSync(file, written.value);
  const opened = await timed(() => openPage(browser, file));
  const times = await opened.value.page.evaluate<number[]>(zoomScript);
  await opened.value.page.close();
  return {
    size: Buffer.byteLength(written.value) / 1000,
    write: written.ms,
    open: opened.ms,
    zoom: median(times),
    'slowest zoom': Math.max(...times),
  };
}
