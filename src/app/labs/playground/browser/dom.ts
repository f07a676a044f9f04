import { joinMarkup, tag, type Markup, type MarkupChild } from '../../../report/page/markup.ts';
import type { Moment } from '../moment.ts';
import { findReply } from '../recording.ts';

const valueColours = 6;
const filled = new WeakMap<Element, string>();

export function find(selector: string, within: ParentNode = document): HTMLElement {
  return within.querySelector(selector)!;
}

/** Replaces the children of an element only if they differ, so that focus and selection survive a redraw. */
export function fill(element: Element, ...children: MarkupChild[]): void {
  const html = joinMarkup(children);
  if (filled.get(element) === html) return;
  filled.set(element, html);
  element.innerHTML = html;
}

/** The class with the colour of a value. Values get their colours in the order of their first write. */
export function paintValue({ recording }: Moment, value: string | null): string {
  const values = new Set(
    recording.steps.flatMap(({ command }) => (command.kind === 'put' ? command.value : [])),
  );
  const index = [...values].indexOf(value);
  return index < 0 ? '' : `value-${index % valueColours}`;
}

/** The answer to a step and its verdict, as far as they are known at this moment: `ok LOST`. */
export function drawResult({ steps, atMs, frame }: Moment, index: number): readonly (Markup | false)[] {
  const reply = findReply(steps[index]!, atMs);
  const verdict = frame.verdicts.get(index);
  return [
    tag('b', { class: `reply ${reply?.type ?? 'waiting'}` }, reply?.text ?? 'waits…'),
    verdict !== undefined && tag('b', { class: `verdict ${verdict.mark.toLowerCase()}` }, verdict.mark),
  ];
}
