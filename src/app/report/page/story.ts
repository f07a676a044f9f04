import { Marked } from 'marked';
import { escapeMarkup, tag, type Markup, type MarkupChild } from './markup.ts';
import type { StoryCommand, StoryPart } from './page-data.ts';
import { writeFacts } from './tables.ts';
import { printInstant } from './wording.ts';

/** HTML in the text stays text, an image becomes its description, and only links to the web are links. */
const markdown = new Marked({
  // Without these tokenizers, marked escapes tags like all other text.
  tokenizer: { html: () => undefined, tag: () => undefined },
  renderer: {
    image: ({ text }) => escapeMarkup(text),
    checkbox: ({ checked }) => (checked ? '[x] ' : '[ ] '),
    link({ href, tokens }) {
      const text = { markup: this.parser.parseInline(tokens) };
      return (/^https?:\/\//i.test(href) ? tag('a', { href, rel: 'noreferrer' }, text) : text).markup;
    },
  },
});

/** `nameFigure` gives the id of a timeline's figure, to which the times of commands link. */
export function writeStory(
  story: readonly StoryPart[],
  nameFigure: (timeline: number) => string,
): MarkupChild {
  return story.map((part) => {
    switch (part.kind) {
      case 'heading':
        return tag('h3', {}, part.text);
      case 'text':
        return convertMarkdown(part.markdown);
      case 'facts':
        return writeFacts('totals', part.facts);
      case 'commands':
        return tag(
          'div',
          { class: 'commands' },
          ...part.commands.map((one) => writeCommand(one, nameFigure)),
        );
      case 'question':
        return writeQuestion(part);
    }
  });
}

const ideaLengthMax = 450;

/** Joins the first paragraph of a story with those after it that fit into a few lines. */
export function writeIdea(story: readonly StoryPart[]): MarkupChild {
  const parts = story.filter(({ kind }) => kind !== 'heading');
  const end = parts.findIndex(({ kind }) => kind !== 'text');
  const opening = parts
    .slice(0, end < 0 ? undefined : end)
    .flatMap((part) => (part.kind === 'text' ? part.markdown : []));
  const paragraphs: string[] = [];
  for (const { type, raw } of markdown.lexer(opening.join('\n\n'))) {
    if (type === 'space') continue;
    // A paragraph that ends with a colon needs what follows it.
    const fits = paragraphs.join('').length + raw.length <= ideaLengthMax && !raw.trimEnd().endsWith(':');
    if (type !== 'paragraph' || (paragraphs.length > 0 && !fits)) break;
    paragraphs.push(raw);
  }
  return (
    paragraphs.length > 0 &&
    tag('div', { class: 'idea' }, convertMarkdown(paragraphs.map((text) => text.trim()).join(' ')))
  );
}

function convertMarkdown(text: string): Markup {
  return { markup: markdown.parse(text, { async: false }) };
}

function writeQuestion(question: Extract<StoryPart, { kind: 'question' }>): Markup {
  const answers = question.answers.map(({ markdown: text, isRight, isPredicted }, i) =>
    tag(
      'li',
      { class: isRight ? 'right' : null, value: i + 1 },
      convertMarkdown(text),
      isPredicted && tag('span', { class: `badge yours ${isRight ? 'good' : 'warn'}` }, 'your prediction'),
      isRight && tag('span', { class: 'badge good' }, '✓ this happened'),
    ),
  );
  return tag('div', { class: 'question' }, convertMarkdown(question.markdown), tag('ol', {}, answers));
}

function writeCommand(command: StoryCommand, nameFigure: (timeline: number) => string): Markup {
  const { text, comment, output, result, tone, during } = command;
  const link =
    during !== null &&
    tag(
      'a',
      { href: `#${nameFigure(during.timeline)}`, 'data-during': `${during.fromMs} ${during.toMs}` },
      printInstant(during.fromMs),
    );
  return tag(
    'div',
    { class: 'command' },
    tag(
      'div',
      {},
      tag('code', {}, text, comment !== null && tag('i', {}, `  # ${comment}`)),
      tag('span', { class: `badge ${tone}` }, result),
      link,
    ),
    output !== '' && tag('pre', {}, output),
  );
}
