/** Bundles the search with the text of all sections. A page from `file://` can load a classic script, but no data. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { collectNotices } from '../../.config/notices.ts';
import type { Section } from './browser/section.ts';
import type { LabPage } from './lab-pages.ts';
import type { SitePage } from './manual.ts';
import { readOpening, readText } from './plain-text.ts';

export async function writeSearch(
  pages: readonly SitePage[],
  labPages: readonly LabPage[],
  out: string,
): Promise<void> {
  // The changelog mentions every feature, and explains none.
  const sections = pages.filter(({ url }) => url !== '/CHANGELOG.html').flatMap(listSections);
  const { metafile } = await build({
    entryPoints: [join(import.meta.dirname, 'browser/search.ts')],
    outfile: join(out, 'search.js'),
    define: { siteSections: JSON.stringify([...labPages.map(describeLab), ...sections]) },
    banner: { js: '/* The licences of the bundled packages are in search-licenses.txt. */' },
    bundle: true,
    minify: true,
    metafile: true,
  });
  writeFileSync(join(out, 'search-licenses.txt'), collectNotices('.', Object.keys(metafile.inputs)));
}

/** Only the opening of a lab is searched, because an excerpt of the rest could give an answer away. */
function describeLab({ lab, url, isInTour }: LabPage): Section {
  const title = `${isInTour ? 'Tour' : 'Lab'}: ${lab.front.title}`;
  return { url, page: title, heading: title, text: readOpening(lab) };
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
