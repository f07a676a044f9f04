/** The menu of a node, a link or a message. The clock stands still while it is open. */
import { beginSentence } from '../../../../lib/text.ts';
import { tag, type Markup } from '../../../report/page/markup.ts';
import { listLinkActions, listNodeActions, type Action } from '../actions.ts';
import { findTextMistake, formatPut, isDrop } from '../command.ts';
import { listRunning } from '../frame-facts.ts';
import type { Moment } from '../moment.ts';
import { findKey } from '../story.ts';
import { find } from './dom.ts';

const menu = find('dialog') as HTMLDialogElement;

export function isMenuOpen(): boolean {
  return menu.open;
}

export function closeMenu(): void {
  menu.close();
}

/** `onChoice` gets the command of the action that the visitor has chosen. */
export function connectMenu(readMoment: () => Moment, onChoice: (line: string) => void): void {
  find('.stage').addEventListener('click', ({ target }) => {
    const clicked = (target as Element).closest<HTMLElement>('[data-node], [data-link], [data-flight]');
    if (clicked !== null) openMenu(clicked, readMoment());
  });
  menu.addEventListener('click', ({ target, detail }) => {
    // The second half of a double click on a node must not choose the entry that has opened under the pointer.
    if (detail > 1) return;
    // A click on the backdrop has the dialog as its target.
    const line = (target as Element).closest<HTMLButtonElement>('button[value]')?.value;
    if (target === menu || line !== undefined) menu.close();
    if (line !== undefined) onChoice(line);
  });
  menu.addEventListener('keydown', (event) => {
    const move = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (move === undefined) return;
    event.preventDefault();
    const entries = [...menu.querySelectorAll<HTMLElement>('button[value], input')];
    entries.at((entries.indexOf(event.target as HTMLElement) + move) % entries.length)!.focus();
  });
  connectValueForm(readMoment, onChoice);
}

/** The menu of a running node has a field in which the visitor types a value to write. */
function connectValueForm(readMoment: () => Moment, onChoice: (line: string) => void): void {
  menu.addEventListener('input', ({ target }) => {
    const field = target as HTMLInputElement;
    const mistake = findTextMistake(field.value.trim());
    field.setCustomValidity(mistake === null ? '' : `${beginSentence(mistake)}.`);
  });
  // The browser submits the form only if its field is valid.
  menu.addEventListener('submit', (event) => {
    event.preventDefault();
    const { value, name: node } = menu.querySelector('input')!;
    menu.close();
    onChoice(formatPut(findKey(readMoment().recording.story), value.trim(), node));
  });
}

function drawValueForm(node: string): Markup {
  const label = 'Your own value';
  const field = { name: node, required: true, autocomplete: 'off', placeholder: label, 'aria-label': label };
  return tag('form', {}, tag('input', { ...field, dir: 'auto' }), tag('button', {}, 'Write'));
}

function listActions({ dataset }: HTMLElement, moment: Moment): readonly [title: string, readonly Action[]] {
  const { node, link, flight } = dataset;
  if (node !== undefined) return [node, listNodeActions(moment.recording, moment.frame, node)];
  if (link !== undefined) {
    const [a, b] = link.split(' ') as [string, string];
    return [`The link between ${a} and ${b}`, listLinkActions(moment.frame, a, b)];
  }
  const { from, to, deed } = moment.recording.flights[Number(flight)]!;
  return [`${from} ${deed(to)}`, [{ label: 'Drop', line: `drop ${flight}` }]];
}

function openMenu(clicked: HTMLElement, moment: Moment): void {
  const [title, actions] = listActions(clicked, moment);
  const { setup } = moment.recording.story;
  const buttons = actions.map(({ label, line }) =>
    tag('button', { value: line }, tag('span', {}, label), !isDrop(line, setup) && tag('code', {}, line)),
  );
  const { node } = clicked.dataset;
  if (node !== undefined && listRunning(moment.frame).includes(node))
    buttons.splice(1, 0, drawValueForm(node));
  menu.innerHTML = tag('div', {}, tag('h2', { id: 'menu-title' }, title), buttons).markup;
  menu.showModal();

  // It opens beside what was clicked, on the side with more room. On a phone, the style sheet puts it at the bottom.
  const target = clicked.getBoundingClientRect();
  const { width, height } = menu.getBoundingClientRect();
  const anchor =
    clicked instanceof HTMLButtonElement
      ? target
      : new DOMRect(target.x + target.width / 2, target.y + target.height / 2);
  const left = anchor.right + width + 16 < innerWidth ? anchor.right + 8 : anchor.left - width - 8;
  const top = Math.min(anchor.top + anchor.height / 2 - height / 2, innerHeight - height - 8);
  menu.style.setProperty('--left', `${Math.max(8, left)}px`);
  menu.style.setProperty('--top', `${Math.max(8, top)}px`);
}
