/** The texts beside the drawing: the settings, the story so far, its script, and the task. */
import { count } from '../../../../lib/text.ts';
import { tag, type Markup, type MarkupChild } from '../../../report/page/markup.ts';
import type { Moment } from '../moment.ts';
import { writeRealScript } from '../real-script.ts';
import { findReply, type Recording } from '../recording.ts';
import { explainSetting, listSettings, playModes, type Setup } from '../setup.ts';
import type { Annotation } from '../story.ts';
import type { JudgedGoal, PlayTask } from '../task.ts';
import { drawResult, fill, find } from './dom.ts';

/** The values of `replab up` that a reader of the chapter would not know. */
const choiceLabels: Readonly<Record<string, string>> = {
  'lww-hlc': 'last write wins, hybrid clock',
  'lww-wall': 'last write wins, wall clock',
  record: 'keep all as siblings',
};

export function drawSettings(setup: Setup): void {
  const sizes = [...new Set([3, 5, setup.nodes])].toSorted((a, b) => a - b).map(String);
  const selects: Markup[] = [];
  const meanings: Markup[] = [];
  for (const setting of listSettings(setup)) {
    const { name, label, choices } = setting;
    if (label === null) continue;
    const meaning = explainSetting(setup.mode, setting);
    const options = choices.map((choice) =>
      tag(
        'option',
        { value: choice, selected: choice === setup.options[name] },
        choiceLabels[choice] ?? choice,
      ),
    );
    selects.push(tag('label', { title: meaning }, label, tag('select', { name }, options)));
    meanings.push(tag('dt', {}, label), tag('dd', {}, meaning));
  }
  fill(find('.legend .meanings'), meanings);

  // A visitor who changes a setting by keyboard keeps the focus on it.
  const form = find('form.settings');
  const focused = form.contains(document.activeElement)
    ? (document.activeElement as HTMLInputElement).name
    : null;
  form.innerHTML = tag(
    'div',
    {},
    drawChoice('mode', 'Mode', playModes, setup.mode),
    drawChoice('nodes', 'Nodes', sizes, String(setup.nodes)),
    selects,
  ).markup;
  if (focused !== null)
    form.querySelector<HTMLElement>(`select[name="${focused}"], [name="${focused}"]:checked`)?.focus();
}

function drawChoice(name: string, legend: string, values: readonly string[], chosen: string): Markup {
  const radios = values.map((value) =>
    tag('label', {}, tag('input', { type: 'radio', name, value, checked: value === chosen }), value),
  );
  return tag('fieldset', {}, tag('legend', {}, legend), tag('div', {}, radios));
}

/** Each step keeps its button, so that a visitor can go through them by keyboard while the story plays. */
export function drawSteps({ steps, flights }: Recording): void {
  const items = steps.map(({ line, command }, i) => {
    const dropped = command.kind === 'drop' ? flights[command.flight] : undefined;
    const text = dropped === undefined ? line : `drop "${dropped.label}" to ${dropped.to}`;
    const button = tag(
      'button',
      { 'data-step': i, title: 'Go to this step' },
      tag('code', {}, text),
      tag('span'),
    );
    return tag('li', {}, button, tag('p'));
  });
  fill(find('.steps'), items);
}

export function updateSteps(moment: Moment, sentences: readonly string[]): void {
  const { steps, atMs } = moment;
  for (const [i, item] of [...find('.steps').children].entries()) {
    const step = steps[i];
    const hasResult = step !== undefined && (step.node !== null || findReply(step, atMs)?.type !== 'ok');
    fill(find('span', item), hasResult && drawResult(moment, i));
    fill(find('p', item), step !== undefined && sentences[i]!);

    const state = step === undefined ? 'later' : i === steps.length - 1 ? 'current' : '';
    if (state === 'current' && item.className !== state) keepInView(item as HTMLElement);
    item.className = state;
  }
}

/** Scrolls only the list, and never the page. */
function keepInView(item: HTMLElement): void {
  const list = item.parentElement!;
  list.scrollTop = item.offsetTop - list.clientHeight / 3;
}

export function drawScript(recording: Recording, annotation: Annotation): void {
  const { lines, caveats } = writeRealScript(recording, annotation);
  const drawn = lines.map((line) => tag(line.startsWith('#') ? 'mark' : 'span', {}, `${line}\n`));
  fill(find('.real pre'), drawn);
  fill(
    find('.real .caveats'),
    caveats > 0 && `A real run may differ in ${count(caveats, 'place')}; see the comments.`,
  );
}

export function drawTask(task: PlayTask): void {
  const commands = task.commands.map((line) =>
    tag('button', { 'data-command': line }, tag('code', {}, line)),
  );
  fill(
    find('.task'),
    tag('h2', {}, `Your turn: ${task.title}`),
    tag('p', {}, drawCodeSpans(task.brief)),
    tag('div', { class: 'commands' }, commands, tag('button', { class: 'again' }, 'Start again')),
    tag('ul', { class: 'goals' }),
    task.hints.map((hint, i) =>
      tag('details', {}, tag('summary', {}, `Hint ${i + 1}`), tag('p', {}, drawCodeSpans(hint))),
    ),
  );
}

export function drawGoals(goals: readonly JudgedGoal[]): void {
  const items = goals.map(({ isMet, sentence }) => {
    const sign = tag('b', { role: 'img', 'aria-label': isMet ? 'met' : 'not met' }, isMet ? '✓' : '○');
    return tag('li', { class: isMet ? 'met' : null }, sign, sentence);
  });
  fill(find('.goals'), items);
}

/** The caption of a task at rest. `hasUsedAll`: the visitor has given as many commands as a solution has. */
export function drawTaskVerdict(goals: readonly JudgedGoal[], hasUsedAll: boolean): MarkupChild {
  const missed = goals.find(({ isMet }) => !isMet);
  if (missed === undefined) return [tag('b', { class: 'solved' }, '✓ Solved. '), goals.at(-1)!.sentence];
  return hasUsedAll ? [tag('b', {}, 'Not solved. '), missed.miss] : null;
}

function drawCodeSpans(markdown: string): MarkupChild {
  return markdown.split('`').map((part, i) => (i % 2 === 0 ? part : tag('code', {}, part)));
}
