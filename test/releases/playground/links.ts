/**
 * A link to the playground outlives the page that wrote it. This file lets a release's page write links in Chromium, opens
 * each in a new tab, and records what that shows at the end:
 *
 *     { "link": "v=2&up=--mode+single-leader+--nodes+2&do=put+k+a&do=12~kill+n1&do=promote+n2&outcome=1f3a9c",
 *       "story": ["put k a ok LOST", "kill n1", "promote n2"], "values": ["a", "nothing"] }
 */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import type { Browser, Page } from 'playwright-core';
import { launchBrowser } from '../../support/browser.ts';
import { root } from '../../support/root.ts';
import { runProgram } from '../interface/programs.ts';
import { visits, type Visit } from './visits.ts';

export const linksName = 'playground-links.json';

export interface PlayedLink {
  /** The part of the address after `#`. */
  readonly link: string;
  /** Each step with its answer and its mark. A dropped message is named, as in `drop "a" to n3`. */
  readonly story: readonly string[];
  /** The value of each node. */
  readonly values: readonly string[];
}

export async function recordLinks(checkout: string, releaseFolder: string, scratch: string): Promise<void> {
  const { printed } = await runProgram(checkout, mkdtempSync(join(scratch, 'p-')), 'playground');
  const { url } = printed as { url: string };
  await using browser = await launchBrowser();

  const links = await listGallery(browser, url);
  for (const visit of visits) links.push(await makeLink(browser, url, visit));

  const played: PlayedLink[] = [];
  for (const link of links) played.push(await playLink(browser, url, link));
  writeFileSync(join(releaseFolder, linksName), JSON.stringify(played));
  await execa('oxfmt', [join(releaseFolder, linksName)], { cwd: root, preferLocal: true });
}

/** Opens a link at the end of its story. Throws if the page has a notice, such as a refusal. */
async function openLink(browser: Browser, url: string, link: string): Promise<Page> {
  const page = await browser.newPage({ offline: true, reducedMotion: 'reduce' });
  await page.goto(`${url}?end#${link}`);
  const notices = await page.getByRole('alert').allTextContents();
  if (notices.length > 0) throw new Error(`${link}: ${notices.join(' ')}`);
  return page;
}

/** The links of the examples and tasks, such as `example=split-brain`. */
async function listGallery(browser: Browser, url: string): Promise<string[]> {
  await using page = await openLink(browser, url, '');
  return await page.evaluate<string[]>(
    `[...document.querySelectorAll('.gallery a')].map((card) => card.dataset.open)`,
  );
}

async function makeLink(browser: Browser, url: string, { opens, clicks }: Visit): Promise<string> {
  await using page = await openLink(browser, url, opens);
  for (const click of clicks) {
    await page.getByRole('slider').press(click.startsWith('Step') ? 'Home' : 'End');
    for (const name of click.split(' > '))
      await page
        .locator('.stage, .timeline, dialog')
        .getByRole('button', { name: new RegExp(`^${name}\\b`) })
        .first()
        .press('Enter');
  }
  return await page.evaluate<string>('location.hash.slice(1)');
}

async function playLink(browser: Browser, url: string, link: string): Promise<PlayedLink> {
  await using page = await openLink(browser, url, link);
  const story = await page.evaluate<string[]>(`[...document.querySelectorAll('.steps button')].map((step) =>
    [...step.querySelectorAll('code, b')].map((part) => part.textContent).join(' '))`);
  const values = await page.evaluate<string[]>(
    `[...document.querySelectorAll('[data-node]')].map((node) => node.ariaLabel.split(', has ')[1])`,
  );
  return { link, story, values };
}
