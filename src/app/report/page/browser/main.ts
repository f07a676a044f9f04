import type { PackedMotions } from '../lesson.ts';
import { unpackTimeline, type PackedTimeline } from '../packing.ts';
import type { ScenePosition } from '../scenes.ts';
import { connectControls } from './controls.ts';
import { listenForKeys } from './keys.ts';
import { Lesson, listenForLessonKeys } from './lesson.ts';
import { connectPointer } from './pointer.ts';
import { connectScenes } from './scene-bar.ts';
import { Viewer } from './viewer.ts';

addThemeSwitch();
openListsForPrint();
const lessons: Lesson[] = [];
listenForLessonKeys(lessons);
for (const section of document.querySelectorAll<HTMLElement>('.lesson'))
  lessons.push(new Lesson(section, await readPacked<PackedMotions>(section)));
const viewers: Viewer[] = [];
listenForKeys(viewers);
for (const section of document.querySelectorAll<HTMLElement>('.timeline')) {
  const timeline = unpackTimeline(await readPacked<PackedTimeline>(section));
  const viewer = new Viewer(section.querySelector('.viewer')!, timeline);
  connectControls(viewer);
  connectScenes(viewer, JSON.parse(section.dataset['place']!) as ScenePosition);
  connectPointer(viewer);
  viewer.start();
  viewers.push(viewer);
}
// The figures have replaced the element to which the browser had scrolled.
document.getElementById(location.hash.slice(1))?.scrollIntoView();

async function readPacked<Data>(section: HTMLElement): Promise<Data> {
  const text = atob(section.querySelector('script')!.textContent);
  const bytes = new Uint8Array(text.length).map((_, i) => text.charCodeAt(i));
  const stream = new Response(bytes).body!.pipeThrough(new DecompressionStream('deflate'));
  return (await new Response(stream).json()) as Data;
}

function addThemeSwitch(): void {
  const themes = ['system', 'light', 'dark'];
  const button = document.createElement('button');
  const choose = (theme: string): void => {
    document.documentElement.dataset['theme'] = theme;
    button.textContent = `Theme: ${theme}`;
  };
  button.addEventListener('click', () => {
    choose(themes[(themes.indexOf(document.documentElement.dataset['theme']!) + 1) % themes.length]!);
  });
  choose('system');
  document.querySelector('header')!.append(button);
}

/** Paper has no way to open a list. */
function openListsForPrint(): void {
  let closed: HTMLDetailsElement[] = [];
  addEventListener('beforeprint', () => {
    closed = [...document.querySelectorAll<HTMLDetailsElement>('details.lost-writes:not([open])')];
    for (const list of closed) list.open = true;
  });
  addEventListener('afterprint', () => {
    for (const list of closed) list.open = false;
  });
}
