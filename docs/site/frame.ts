/** What every page of the site has, be it the manual, a lab or the playground: the icon, the link preview and the header. */
import { createHash } from 'node:crypto';
import { joinMarkup, tag } from '../../src/app/report/page/markup.ts';

/** A leader above its two followers. */
const icon =
  '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32" aria-hidden="true">' +
  '<rect width="32" height="32" rx="7" fill="#1d5fc4"/>' +
  '<path d="M8.5 23 16 10l7.5 13" fill="none" stroke="#fff" stroke-width="2"/>' +
  '<g fill="#1d5fc4" stroke="#fff" stroke-width="2"><circle cx="16" cy="10" r="4" fill="#fff"/>' +
  '<circle cx="8.5" cy="23" r="3.5"/><circle cx="23.5" cy="23" r="3.5"/></g></svg>';

/** The paths are from the root of the site. */
const headerLinks: readonly (readonly [text: string, path: string])[] = [
  ['Playground', 'playground.html'],
  ['Tour', 'index.html#the-tour'],
  ['Labs', 'labs/index.html'],
  ['Manual', 'docs/index.html'],
];

/** A link preview gets no `og:url` or `og:image`: both must be absolute, and the site does not know its address. */
export function writeHead(title: string, description: string): string {
  return joinMarkup([
    tag('title', {}, `${title} · replab`),
    tag('meta', { name: 'description', content: description }),
    tag('meta', { property: 'og:site_name', content: 'replab' }),
    tag('meta', { property: 'og:title', content: title }),
    tag('meta', { property: 'og:description', content: description }),
    tag('link', { rel: 'icon', href: `data:image/svg+xml,${encodeURIComponent(icon)}` }),
  ]);
}

/** `root` leads from the page to the root of the site, such as `../`. */
export function writeHeader(root: string): string {
  const home = tag(
    'a',
    { href: `${root}index.html`, 'aria-label': 'replab' },
    { markup: icon },
    tag('b', {}, 'replab'),
  );
  const links = headerLinks.map(([text, path]) => tag('a', { href: root + path }, text));
  const field = tag('input', {
    type: 'search',
    name: 'q',
    placeholder: 'Search',
    'aria-label': 'Search the labs and the manual',
  });
  const search = tag('form', { action: `${root}search.html`, role: 'search' }, field);
  // A report styles each `header` element, and adds its theme switch to the first.
  return tag('div', { class: 'site-header', role: 'banner' }, home, links, search).markup;
}

/**
 * A report or the playground stands alone, and its Content-Security-Policy forbids other styles and all forms. This
 * gives it the head of the site, and permits `style` and the search form of the header.
 */
export function adoptPage(page: string, head: string, style: string): string {
  const styleHash = createHash('sha256').update(style).digest('base64');
  let html = replacePart(page, /style-src/, (directive) => `${directive} 'sha256-${styleHash}'`);
  html = replacePart(html, /; form-action 'none'/, () => '');
  html = replacePart(html, /<title>.*?<link rel="icon".*?>/, () => head);
  return replacePart(html, /<\/head>/, (end) => `<style>${style}</style>${end}`);
}

export function replacePart(html: string, part: RegExp, replace: (found: string) => string): string {
  if (!part.test(html)) throw new Error(`a page has no part that matches ${part}.`);
  return html.replace(part, replace);
}
