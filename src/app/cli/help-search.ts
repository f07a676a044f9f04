/**
 * `replab help WORDS`: a full-text search of the commands, the README, the manual and the labs. A word also matches its
 * other forms, and the words that begin with it: `idempotency` finds `idempotent`, and `hikari` finds `HikariCP`.
 *
 * It ranks whole documents, and shows the sentence of each that has most of the words. The index is built for each search,
 * so it can never be out of date.
 */
import MiniSearch from 'minisearch';
import { stemmer } from 'stemmer';
import { usageError } from '../../cluster/control/errors/errors.ts';
import { shortenToCells } from '../../lib/cells.ts';
import { didYouMean } from '../../lib/closest-word.ts';
import type { Application, HelpLayout } from './application.ts';
import { typedAs } from './called-as.ts';
import { meantCommand } from './meant.ts';
import { readAllTopics } from './topics.ts';

interface HelpDocument {
  /** The command line that opens it, without `replab`. */
  readonly id: string;
  readonly name: string;
  readonly summary: string;
  readonly headings: string;
  /** One sentence or table row on each line. */
  readonly body: string;
}

const maxResults = 5;
/** A shorter term, such as `ci`, begins too many words. */
const minPrefixLength = 3;
const stopWords = new Set(
  'a an and are can do does for how i in is it my of on the to what why with'.split(' '),
);
/** Most searches want a command or a page. A lesson is an exercise on the subject, so it scores less. */
const lessonWeight = 0.7;
/**
 * Terms of the summaries, with the words that a reader may use instead. Only summaries are indexed under these, because
 * nearly every page mentions a follower somewhere.
 */
const synonyms: Readonly<Record<string, string>> = {
  follower: 'replica standby',
  lag: 'behind',
  partition: 'split',
  divergence: 'difference',
  dashboard: 'tui',
};

/** Throws `usage` if nothing matches. */
export async function searchHelp(
  app: Application,
  query: string,
  { style, width, called }: HelpLayout,
): Promise<string> {
  const pageNames = readAllTopics().map(({ name }) => name);
  const meant = meantCommand(app, query, pageNames);
  // `dow` is a typo of `down`, and not the beginning of `download`.
  const matchesPrefixes = meant === null;
  const found = rankDocuments(app, await listDocuments(app), query, matchesPrefixes).slice(0, maxResults);
  if (found.length === 0) {
    throw usageError(
      null,
      `No command, page or lab matches ${JSON.stringify(query)}.${didYouMean(meant) || ' `replab help --all` lists the commands and pages.'}`,
    );
  }
  const results = found.map(({ id, summary, headings, body }) => {
    const context = findContext(`${body}\n${headings}`, listTerms(query), width - 3);
    return [
      style.bold(typedAs(`replab ${id}`, called)),
      shortenToCells(summary, width - 3),
      ...(context === null ? [] : [style.dim(context)]),
    ].join('\n  ');
  });
  return results.join('\n\n');
}

function rankDocuments(
  app: Application,
  documents: readonly HelpDocument[],
  query: string,
  matchesPrefixes: boolean,
): readonly HelpDocument[] {
  const matches = findMatches(documents, query, matchesPrefixes);

  // `other data` is a verdict of the sweep, but both words are common. So the documents that have the phrase come first.
  const terms = listTerms(query);
  const withPhrase = matches.filter(({ summary, headings, body }) =>
    hasPhrase(`${summary}\n${headings}\n${body}`, terms),
  );

  // A query that is a command line, such as `lab run`, or the synonym of one, means that command first.
  const line = app.findSynonym(query) ?? query;
  const ofLine = documents.find(
    ({ name, body }) =>
      Object.hasOwn(app.commands, name) && name === line.split(' ')[0] && body.includes(`replab ${line}`),
  );

  // So does a query with the name of a command among its words, such as `network partition`.
  const words = listWords(query);
  const named = matches.find(({ name }) => Object.hasOwn(app.commands, name) && words.includes(name));

  const ids = new Set([line, ofLine?.id, named?.id, ...[...withPhrase, ...matches].map(({ id }) => id)]);
  return [...ids].flatMap((id) => documents.filter((document) => document.id === id));
}

/**
 * The documents that have any word of the query, by their BM25 score. They need not have all words, because only long
 * pages have every word of a question such as `data differs between nodes`.
 */
function findMatches(
  documents: readonly HelpDocument[],
  query: string,
  matchesPrefixes: boolean,
): readonly HelpDocument[] {
  const index = new MiniSearch<HelpDocument>({
    fields: ['name', 'summary', 'headings', 'body'],
    tokenize: (text, field) => listIndexTerms(field === 'summary' ? addSynonyms(text) : text),
    searchOptions: {
      tokenize: listTerms,
      boost: { summary: 3, headings: 2 },
      boostDocument: (id: string) => (id.startsWith('help ') ? 1 : lessonWeight),
    },
  });
  index.addAll(documents);

  const hits = index.search(query, { prefix: matchesPrefixes && isPrefix });
  return hits.map(({ id }) => documents.find((document) => document.id === id)!);
}

/** `add lag to followers` becomes `add lag to followers replica standby behind`. */
function addSynonyms(summary: string): string {
  const terms = listTerms(summary);
  const used = Object.entries(synonyms).filter(([term]) => terms.includes(stem(term)));
  return [summary, ...used.map(([, others]) => others)].join(' ');
}

/** The terms of a query: the stems of its words. */
function listTerms(query: string): string[] {
  return listWords(query).map(stem);
}

/**
 * The terms under which a text can be found: its words and their stems. Both are needed, because the prefix `replicat`
 * is longer than the stem `replic`. A name such as `pg_hba` can also be found by its parts.
 */
function listIndexTerms(text: string): string[] {
  const withParts = text.replaceAll(/\b\w+_\w+/g, (name) => `${name} ${name.replaceAll('_', ' ')}`);
  return listWords(withParts).flatMap((word) => (stem(word) === word ? [word] : [word, stem(word)]));
}

function listWords(text: string): string[] {
  const words: readonly string[] = text.toLowerCase().match(/[\p{L}\d_]+/gu) ?? [];
  return words.filter((word) => !stopWords.has(word));
}

/** Whether the text has several terms, next to each other and in their order. */
function hasPhrase(text: string, terms: readonly string[]): boolean {
  return terms.length > 1 && ` ${listTerms(text).join(' ')} `.includes(` ${terms.join(' ')} `);
}

function isPrefix(term: string): boolean {
  return term.length >= minPrefixLength;
}

/** Most words occur many times, and stemming would take half of the time of a search. */
const stems = new Map<string, string>();

function stem(word: string): string {
  return stems.getOrInsertComputed(word, stemmer);
}

/** The first excerpt that shows most of the terms. */
function findContext(body: string, terms: readonly string[], width: number): string | null {
  let best: string | null = null;
  let bestScore = 0;
  for (const line of body.split('\n')) {
    const words = line.trim().split(' ');
    const firstMatch = words.findIndex((word) => scoreText(word, terms) > 0);
    if (firstMatch < 0) continue;

    // A long sentence may be truncated before its matches, so it also competes without its beginning.
    const fromMatch = `… ${words.slice(Math.max(0, firstMatch - 4)).join(' ')}`;
    for (const candidate of [line.trim(), fromMatch]) {
      const excerpt = shortenToCells(candidate, width);
      const score = scoreText(excerpt, terms);
      if (score > bestScore) [best, bestScore] = [excerpt, score];
    }
  }
  return best;
}

/** One point for the phrase, one for each term that is a word of the text, and half a point for each that only begins one. */
function scoreText(text: string, terms: readonly string[]): number {
  const indexed = listIndexTerms(text);
  let score = hasPhrase(text, terms) ? 1 : 0;
  for (const term of terms) {
    if (indexed.includes(term)) score += 1;
    else if (isPrefix(term) && indexed.some((word) => word.startsWith(term))) score += 0.5;
  }
  return score;
}

async function listDocuments(app: Application): Promise<readonly HelpDocument[]> {
  const loaded = await Promise.all(Object.values(app.commands).map((row) => row.load()));
  const lessons = (await app.loadHelp()).listLessons();
  return [
    ...loaded.map(({ name, summary, notes = [], args, options, examples }) => {
      const paragraphs = [
        ...notes,
        ...Object.values(args).map((arg) => arg.summary),
        ...Object.entries(options).map(([flag, option]) => `--${flag}: ${option.summary}`),
        ...examples.map(({ run, does }) => `${run}: ${does}`),
      ];
      return { id: `help ${name}`, name, summary, ...splitMarkdown(paragraphs.join('\n\n')) };
    }),
    ...readAllTopics().map(({ name, summary, text }) => ({
      id: `help ${name}`,
      name,
      summary,
      ...splitMarkdown(name === 'changelog' ? extractUpgradeSteps(text) : text),
    })),
    ...lessons.map(({ markdown, ...lesson }) => ({
      ...lesson,
      headings: '',
      body: splitMarkdown(markdown).body,
    })),
  ];
}

/** Only these sections are searched: the rest of the changelog mentions every feature, and explains none. */
function extractUpgradeSteps(changelog: string): string {
  const sections = changelog.split(/^(?=#{2,3} )/m);
  return sections.filter((section) => section.startsWith('### Upgrade steps')).join('');
}

function splitMarkdown(markdown: string): Pick<HelpDocument, 'headings' | 'body'> {
  const heading = /^#+ .+/gm;
  const body = markdown
    .replaceAll(heading, '')
    .replaceAll(/^```.*|\*\*|`/gm, '')
    .replaceAll(/!?\[([^\]]+)\]\([^)]+\)/g, '$1')
    .split(/\n{2,}|\n(?=[-|] )|(?<=[.?])\s+(?=\S)/)
    .map((sentence) => sentence.replaceAll(/^[-|] | \|$/g, '').replaceAll(/\s+/g, ' '));
  return { headings: markdown.match(/(?<=^#+ ).+/gm)?.join('\n') ?? '', body: body.join('\n') };
}
