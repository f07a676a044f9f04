/** Lets Eleventy turn the Markdown files of the package into pages. */
import { copyFileSync, existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { readTopics } from '../../src/app/cli/topics.ts';
import type { Lab } from '../../src/app/lab/lab.ts';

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
  addFilter(name: string, filter: (html: string, source: string) => string): void;
}

const generator = '@11ty/eleventy';

export async function writeManual(labs: readonly Lab[], out: string): Promise<readonly SitePage[]> {
  const sources = globSync(['*.md', 'docs/**/*.md', 'labs/README.md'], {
    exclude: ['**/node_modules', 'docs/site'],
  });
  const pictures = globSync('docs/*.svg');
  const published = new Map([
    ...sources.map((source) => [source, namePage(source)] as const),
    ...pictures.map((source) => [source, source] as const),
    ...labs.map(({ file, name }) => [file, `tour/${name}.html`] as const),
    ['LICENSE', 'license.txt'],
  ]);
  const configure = (config: GeneratorConfig): void => {
    config.addGlobalData('layout', 'page.njk');
    config.addGlobalData('labs', labs);
    config.addGlobalData('groups', { ...Object.groupBy(readTopics(), ({ group }) => group) });
    config.addFilter('anchors', addAnchors);
    config.addFilter('links', (html, source) => rewriteLinks(html, source, published));
    for (const source of sources) {
      const text = readFileSync(source, 'utf8');
      config.addTemplate(source, text, {
        source,
        title: /^# (.+)/m.exec(text)?.[1]?.replaceAll('`', ''),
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
  copyFileSync('docs/site/browser/site.css', join(out, 'site.css'));
  return pages;
}

function namePage(source: string): string {
  return source === 'README.md' ? 'about.html' : source.replace('README', 'index').replace(/md$/, 'html');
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
