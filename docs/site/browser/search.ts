import MiniSearch, { type SearchResult } from 'minisearch';
import { stemmer } from 'stemmer';
import { joinMarkup, tag, type Markup } from '../../../src/app/report/page/markup.ts';
import type { Section } from './section.ts';

declare const siteSections: readonly Section[];

const maxResults = 30;
const excerptWords = { before: 10, all: 36 };

const index = new MiniSearch({
  fields: ['page', 'heading', 'text'],
  // The word is indexed beside its stem, because the prefix `replicat` is longer than the stem `replic`.
  processTerm: (word) => [...new Set([stemmer(word), word.toLowerCase()])],
  searchOptions: {
    processTerm: (word) => stemmer(word),
    boost: { heading: 3, page: 2 },
    prefix: (term) => term.length > 2,
  },
});
index.addAll(siteSections.map((section, id) => ({ ...section, id })));

const input = document.querySelector('input')!;
input.value = new URLSearchParams(location.search).get('q') ?? '';
input.addEventListener('input', () => {
  // The browser's Back button then returns to these results.
  history.replaceState(null, '', `?q=${encodeURIComponent(input.value)}`);
  showResults();
});
showResults();

function showResults(): void {
  const query = input.value.trim();
  const exact = index.search(query, { combineWith: 'AND' });
  const results = (exact.length > 0 ? exact : index.search(query, { fuzzy: 0.2 })).slice(0, maxResults);
  const status = `${results.length === 0 ? 'No' : 'The best'} results for “${query}”`;
  document.querySelector('[role=status]')!.textContent = query === '' ? 'Type into the search box.' : status;
  document.querySelector('.results')!.innerHTML = joinMarkup(results.map(writeResult));
}

function writeResult({ id, terms }: SearchResult): Markup {
  const { url, page, heading, text } = siteSections[id as number]!;
  const isHit = (word: string): boolean =>
    word.split(/\W/).some((part) => terms.includes(stemmer(part)) || terms.includes(part.toLowerCase()));
  const words = text.split(' ');
  const from = Math.max(0, words.findIndex(isHit) - excerptWords.before);
  const to = from + excerptWords.all;
  const excerpt = words.slice(from, to).map((word) => [isHit(word) ? tag('mark', {}, word) : word, ' ']);
  return tag(
    'li',
    {},
    tag('a', { href: url }, page === heading ? page : `${page} › ${heading}`),
    tag('p', {}, from > 0 && '… ', excerpt, to < words.length && '…'),
  );
}
