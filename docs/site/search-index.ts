/** Bundles the search with the text of all sections. A page from `file://` can load a classic script, but no data. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import type { Lab } from '../../src/app/lab/lab.ts';
import { withoutLabTitle } from '../../src/app/lab/parse/lab-syntax.ts';
import { dependsOnRun } from '../../src/app/lab/player/step-screen.ts';
import { collectNotices } from '../../.config/notices.ts';
import type { Section } from './browser/section.ts';
import type { SitePage } from './manual.ts';

const entities: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', '#39': "'" };

export async function writeSearch(
  pages: readonly SitePage[],
  labs: readonly Lab[],
  out: string,
): Promise<void> {
  // The changelog mentions every feature, and explains none.
  const sections = pages.filter(({ url }) => url !== '/CHANGELOG.html').flatMap(listSections);
  const { metafile } = await build({
    entryPoints: [join(import.meta.dirname, 'browser/search.ts')],
    outfile: join(out, 'search.js'),
    define: { siteSections: JSON.stringify([...labs.map(describeLab), ...sections]) },
    banner: { js: '/* The licences of the bundled packages are in search-licenses.txt. */' },
    bundle: true,
    minify: true,
    metafile: true,
  });
  writeFileSync(join(out, 'search-licenses.txt'), collectNotices('.', Object.keys(metafile.inputs)));
}

/** Only the opening of a lab is searched, because an excerpt of the rest could give an answer away. */
function describeLab({ name, front, sections, tasks }: Lab): Section {
  const opening = sections[0]!.parts.flatMap((part) =>
    part.kind === 'text' && !dependsOnRun(part) ? withoutLabTitle(part.markdown) : [],
  );
  const markdown = opening.join(' ').trim() || (tasks[0]?.brief ?? '');
  const text = markdown.replaceAll(/[*`[]|\]\(.*?\)/g, '').replaceAll(/\s+/g, ' ');
  const title = `Tour: ${front.title}`;
  return { url: `tour/${name}.html`, page: title, heading: title, text };
}

function listSections({ url, content }: SitePage): readonly Section[] {
  const path = url.replace(/\/$/, '/index.html').slice(1);
  const found = [...content.matchAll(/<h\d id="(.*?)">(.*?)<\/h\d>([^]*?)(?=<h\d id|<\/main>)/g)];
  return found.map(([, anchor, heading, body]) => ({
    url: `${path}#${anchor!}`,
    page: readText(found[0]![2]!),
    heading: readText(heading!),
    text: readText(body!),
  }));
}

function readText(html: string): string {
  return html
    .replaceAll(/<[^>]*>/g, '')
    .replaceAll(/&(#?\w+);/g, (whole, name: string) => entities[name] ?? whole)
    .replaceAll(/\s+/g, ' ')
    .trim();
}
