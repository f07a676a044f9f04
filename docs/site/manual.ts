/** Lets Eleventy turn the Markdown files of the package into pages. */
import { copyFileSync, existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { build } from 'esbuild';
import { readTopics } from '../../src/app/cli/topics.ts';
import { writeHead, writeHeader } from './frame.ts';
import type { LabPage } from './lab-pages.ts';
import { readText, summarize } from './plain-text.ts';

export interface SitePage {
  /** From the root of the site, such as `/docs/install.html` or `/docs/`. */
  readonly url: string;
  readonly content: string;
}

/** The used part of Eleventy. The type checker and the linter also run where it is not installed. */
interface Generator {
  readonly Eleventy: new (
    input: string,
    output: string,
    options: { quietMode: boolean; config: (config: GeneratorConfig) => void },
  ) => { write(): Promise<[copies: unknown, pages: SitePage[]]> };
}

interface GeneratorConfig {
  addTemplate(path: string, content: string, data: object): void;
  addGlobalData(name: string, value: unknown): void;
  addFilter(name: string, filter: (first: string, second: string) => unknown): void;
}

const generator = '@11ty/eleventy';

export async function writeManual(labPages: readonly LabPage[], out: string): Promise<readonly SitePage[]> {
  const sources = globSync(['*.md', 'docs/**/*.md', 'labs/{README,notes}.md'], {
    exclude: ['**/node_modules', 'docs/site'],
  });
  const pictures = globSync('docs/*.{svg,png}');
  const published = new Map([
    ...sources.map((source) => [source, namePage(source)] as const),
    ...pictures.map((source) => [source, source] as const),
    ...labPages.map(({ lab, url }) => [lab.file, url] as const),
    ['LICENSE', 'license.txt'],
  ]);
  const tour = labPages.filter(({ isInTour }) => isInTour).map(({ lab }) => lab);
  const topics = readTopics().map((topic) => ({ ...topic, title: readTitle(topic.text) }));
  const configure = (config: GeneratorConfig): void => {
    config.addGlobalData('layout', 'page.njk');
    config.addGlobalData('root', '');
    config.addGlobalData('labs', tour);
    config.addGlobalData('groups', { ...Object.groupBy(topics, ({ group }) => group) });
    config.addFilter('head', writeHead);
    config.addFilter('header', writeHeader);
    config.addFilter('description', describePage);
    config.addFilter('sections', listHeadings);
    config.addFilter('anchors', addAnchors);
    config.addFilter('links', (html, source) => rewriteLinks(html, source, published));
    for (const source of sources) {
      const text = readFileSync(source, 'utf8');
      config.addTemplate(source, text, {
        source,
        title: readTitle(text),
        permalink: namePage(source),
        root: '../'.repeat(source.split('/').length - 1),
        // The manual has `{{` in its examples.
        templateEngineOverride: 'md',
      });
    }
  };
  const { Eleventy } = (await import(generator)) as Generator;
  const site = new Eleventy('docs/site/pages', relative('.', out), { quietMode: true, config: configure });
  const [, pages] = await site.write();
  for (const source of [...pictures, 'LICENSE']) copyFileSync(source, join(out, published.get(source)!));
  await build({
    entryPoints: ['docs/site/browser/site.css', 'docs/site/browser/copy.ts'],
    outdir: out,
    bundle: true,
  });
  return pages;
}

function namePage(source: string): string {
  return source === 'README.md' ? 'about.html' : source.replace('README', 'index').replace(/md$/, 'html');
}

function readTitle(markdown: string): string | undefined {
  return /^# (.+)/m.exec(markdown)?.[1]?.replaceAll('`', '');
}

/** The start of the first paragraph that has text, and not only a picture. */
function describePage(html: string): string {
  const paragraphs = Array.from(html.matchAll(/<p>([^]*?)<\/p>/g), ([, inner]) => readText(inner!));
  return summarize(paragraphs.find((text) => text !== '') ?? '');
}

/** The headings of the second level, for a page's table of contents. */
function listHeadings(html: string): readonly { readonly id: string; readonly text: string }[] {
  const headings = html.matchAll(/<h2 id="(.*?)">(.*?)<\/h2>/g);
  return Array.from(headings, ([, id, inner]) => ({ id: id!, text: readText(inner!) }));
}

/** Headings get the ids that GitHub gives them, because the links of the manual use those. */
function addAnchors(html: string): string {
  const counts = new Map<string, number>();
  return html.replaceAll(/<(h\d)>(.*?)<\/\1>/g, (_, name: string, heading: string) => {
    const slug = heading
      .toLowerCase()
      .replaceAll(/<.*?>|&\w+;|[^\w -]/g, '')
      .replaceAll(' ', '-');
    const count = counts.get(slug) ?? 0;
    counts.set(slug, count + 1);
    return `<${name} id="${slug}${count === 0 ? '' : `-${count}`}">${heading}</${name}>`;
  });
}

/** A link to a file that is not on the site becomes its text. */
function rewriteLinks(html: string, source: string, published: ReadonlyMap<string, string>): string {
  const links = /<a href="([^":#]+)(#[^"]*)?">([^]*?)<\/a>/g;
  return html.replaceAll(links, (_, path: string, hash: string | undefined, text: string) => {
    const target = join(dirname(source), path);
    if (!existsSync(target)) throw new Error(`${source} links to ${path}, which does not exist.`);
    const page = published.get(target);
    return page === undefined
      ? text
      : `<a href="${relative(dirname(source), page)}${hash ?? ''}">${text}</a>`;
  });
}
