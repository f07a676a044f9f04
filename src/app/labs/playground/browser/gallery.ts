/** The cards of the examples and tasks, in the order of the chapter: each mode has its examples, and then its task. */
import { uncapitalize } from '../../../../lib/text.ts';
import { tag, type Markup } from '../../../report/page/markup.ts';
import { examples } from '../examples.ts';
import { parseSetup, playModes } from '../setup.ts';
import type { PlayTask } from '../task.ts';
import { fill, find } from './dom.ts';
import type { Origin } from './origin.ts';

/** The build takes them from the lab files. */
declare const playTasks: readonly PlayTask[];

export interface Card {
  /** The part of the address after `#` that opens it. */
  readonly link: string;
  readonly topic: string;
  readonly question: string;
  readonly origin: Origin;
}

const groups = playModes.map((mode) => {
  const ofExamples = examples
    .filter(({ story }) => story.setup.mode === mode)
    .map((example): Card => {
      const { name, topic, question } = example;
      return { link: `example=${name}`, topic, question, origin: { kind: 'example', example } };
    });
  const ofTasks = playTasks
    .filter(({ up }) => parseSetup(up).mode === mode)
    .map((task): Card => {
      const question = `Can you ${uncapitalize(task.title)}?`;
      return { link: `task=${task.name}`, topic: 'Your turn', question, origin: { kind: 'task', task } };
    });
  return { mode, cards: [...ofExamples, ...ofTasks] };
});

export const cards: readonly Card[] = groups.flatMap((group) => group.cards);

/** The card of an example or a task. A variation has the card of its example. */
export function findCard(origin: Origin): Card | undefined {
  if ('example' in origin) return cards.find(({ link }) => link === `example=${origin.example.name}`);
  return 'task' in origin ? cards.find(({ link }) => link === `task=${origin.task.name}`) : undefined;
}

export function drawGallery(): void {
  const drawCard = ({ link, topic, question }: Card): Markup =>
    tag('a', { href: `#${link}`, 'data-open': link }, tag('b', {}, topic), ' ', question);
  fill(
    find('.gallery'),
    groups.map((group) => [tag('h2', {}, group.mode), group.cards.map(drawCard)]),
  );
}

export function markCard(origin: Origin): void {
  for (const card of document.querySelectorAll<HTMLElement>('.gallery a'))
    card.ariaCurrent = card.dataset['open'] === findCard(origin)?.link ? 'true' : null;
}
