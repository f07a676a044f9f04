import { execFileSync } from 'node:child_process';
import { pathToFileURL } from 'node:url';
import { chromium, type Browser, type BrowserContextOptions, type Page } from 'playwright-core';
import { installed } from './installed.ts';

export const windowSize = { width: 1280, height: 1000 };

export function hasBrowser(): boolean {
  return installed(['chromium'], 'apt install chromium');
}

/** Starts the Chromium of this machine. playwright-core starts it without its sandbox, which root cannot use. */
export function launchBrowser(): Promise<Browser> {
  const executablePath = execFileSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' }).trim();
  return chromium.launch({ executablePath });
}

export interface OpenedPage {
  readonly page: Page;
  /** Errors and warnings of the console, exceptions, dialogs, and requests for anything but the page. */
  readonly problems: readonly string[];
}

/** Opens the page of a report, and waits until its script has drawn every figure. */
export async function openPage(
  browser: Browser,
  file: string,
  options: BrowserContextOptions = {},
  hash = '',
): Promise<OpenedPage> {
  const page = await browser.newPage({ viewport: windowSize, ...options });
  const url = pathToFileURL(file).href;
  const problems: string[] = [];
  page.on('console', (message) => problems.push(`console: ${message.text()}`));
  page.on('pageerror', (error) => problems.push(`exception: ${error.message}`));
  page.on('dialog', (dialog) => problems.push(`dialog: ${dialog.message()}`));
  page.on('request', (request) => {
    if (request.url() !== url) problems.push(`request: ${request.url()}`);
  });
  await page.goto(url + hash);
  if (options.javaScriptEnabled !== false) {
    await waitForDrawing(page).catch((error: unknown) => {
      throw new Error(`the page did not draw: ${problems.join('; ')}`, { cause: error });
    });
  }
  return { page, problems };
}

/** The page draws a change in the next frame. */
export async function waitForDrawing(page: Page): Promise<void> {
  await page.locator('.still, [aria-busy=true]').first().waitFor({ state: 'detached' });
}

/** Returns the texts of the visible labels on a lane, or of those that also match a selector such as `.gone`. */
export async function readLabels(page: Page, lane: string, selector = ''): Promise<string[]> {
  return (await page.locator(`[data-lane="${lane}"] .flag${selector}:visible`).allTextContents()).toSorted();
}

/** Returns the pairs of labels whose texts overlap, as the browser really draws them. */
export async function findOverlaps(page: Page): Promise<string[]> {
  type Box = Record<'left' | 'right' | 'top' | 'bottom', number> & { text: string };
  const boxes = await page.evaluate<Box[]>(`[...document.querySelectorAll('.sheets text')]
    .map((text) => ({ ...text.getBoundingClientRect().toJSON(), text: text.textContent }))`);
  return boxes.flatMap((a, i) =>
    boxes
      .slice(0, i)
      .filter((b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom)
      .map((b) => `${a.text} / ${b.text}`),
  );
}
