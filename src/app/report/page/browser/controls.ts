import { parseSubject } from '../draw/view.ts';
import { joinMarkup, tag, type Markup, type MarkupChild } from '../markup.ts';
import type { Timeline } from '../page-data.ts';
import { pressViewerKey, viewerKeys } from './keys.ts';
import type { Viewer } from './viewer.ts';

const keyNames: Readonly<Record<string, string>> = { ArrowLeft: '←', ArrowRight: '→', Escape: 'Esc' };
const suggestionsMax = 300;

/** Adds the buttons, the filters and the list of keys, and makes the links to this figure move it. */
export function connectControls(viewer: Viewer): void {
  const { root, timeline } = viewer;
  const keys = [...new Set(timeline.operations.flatMap((operation) => operation.keys))].toSorted();
  root.insertAdjacentHTML('afterbegin', joinMarkup(writeControls(timeline, keys, `${root.id}-keys`)));
  root.insertAdjacentHTML('beforeend', writeKeyList(timeline).markup);

  viewer.onDrawn.push(() => {
    root.querySelector('[data-key=t]')!.ariaPressed = String(!viewer.view.axis.isStretched);
  });
  root.addEventListener('click', ({ target }) => {
    const { key } = (target as Element).closest('button')?.dataset ?? {};
    if (key !== undefined) pressViewerKey(viewer, key);
    // The button that closes the panel is gone now, and the focus must not be lost with it.
    if (key === 'Escape') viewer.surface.focus({ preventScroll: true });
  });
  root.addEventListener('input', () => {
    const { value } = root.querySelector<HTMLInputElement>('[type=search]')!;
    const matching = keys.includes(value) ? [value] : keys.filter((key) => key.includes(value));
    const unchecked = root.querySelectorAll<HTMLInputElement>('[type=checkbox]:not(:checked)');
    viewer.filter({
      keys: value === '' ? null : new Set(matching),
      hiddenClasses: new Set([...unchecked].map((box) => Number(box.value))),
    });
  });
  document.addEventListener('click', (event) => followLink(viewer, event));
}

function followLink(viewer: Viewer, event: MouseEvent): void {
  const link = (event.target as Element).closest('a');
  if (link === null || link.matches('.tabs a')) return;
  const section = document.getElementById(link.hash.slice(1));
  if (section instanceof HTMLDetailsElement) {
    section.open = true;
    return;
  }
  const isInside = viewer.root.contains(link);
  if (!isInside && link.getAttribute('href') !== `#${viewer.root.id}`) return;
  const { subject, during } = link.dataset;
  if (subject !== undefined) viewer.reveal(parseSubject(subject));
  if (during !== undefined) {
    const [fromMs, toMs] = during.split(' ').map(Number);
    viewer.choose(null);
    viewer.showRange({ fromMs: fromMs!, toMs: toMs! });
  }
  // A link from outside also jumps to the figure, so that the browser's Back returns to the text.
  if (isInside) event.preventDefault();
  requestAnimationFrame(() => viewer.surface.focus({ preventScroll: true }));
}

function writeControls(timeline: Timeline, keys: readonly string[], listId: string): MarkupChild {
  const { messageClasses } = timeline;
  const writeButton = (key: string, text: string, name: string): Markup =>
    tag(
      'button',
      { 'data-key': key, 'aria-label': name, title: `${name} (key ${keyNames[key] ?? key})` },
      text,
    );
  const boxes = messageClasses.map(({ name, means, isRoutine }, value) =>
    tag(
      'label',
      { title: means ?? null },
      tag('input', { type: 'checkbox', value, checked: !isRoutine }),
      name,
    ),
  );
  const suggestions = keys.slice(0, suggestionsMax).map((value) => tag('option', { value }));
  return tag(
    'div',
    { class: 'controls' },
    writeButton('+', '+', 'Zoom in'),
    writeButton('-', '−', 'Zoom out'),
    writeButton('ArrowLeft', '←', 'Earlier'),
    writeButton('ArrowRight', '→', 'Later'),
    writeButton('0', 'Fit', 'Fit'),
    writeButton('t', 'Time to scale', 'Time to scale'),
    tag('input', {
      type: 'search',
      list: listId,
      placeholder: 'Filter by key',
      'aria-label': 'Filter by key',
    }),
    tag('datalist', { id: listId }, suggestions),
    boxes.length > 0 && tag('span', {}, 'Messages:'),
    boxes,
  );
}

function writeKeyList(timeline: Timeline): Markup {
  const items = viewerKeys
    .filter(({ applies, hasButton }) => hasButton !== true && (applies?.(timeline) ?? true))
    .map(({ keys, does }) =>
      tag('li', {}, ...Object.keys(keys).map((key) => tag('kbd', {}, keyNames[key] ?? key)), does),
    );
  const pointer = tag('li', {}, 'Click to follow, drag to move, Ctrl + wheel to zoom.');
  return tag('ul', { class: 'keys', 'aria-label': 'Keys' }, pointer, items);
}
