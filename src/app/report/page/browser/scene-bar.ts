import { joinMarkup, tag } from '../markup.ts';
import { linkScenes, writeResult } from '../scene-head.ts';
import {
  findOpeningScene,
  findScene,
  listScenes,
  nameSceneId,
  showsLoad,
  wholeRun,
  type ScenePosition,
} from '../scenes.ts';
import { drawSlide } from '../slide/draw-slide.ts';
import type { Viewer } from './viewer.ts';

/** Adds the links to the scenes, the buttons beside them and the result. It keeps the URL and the scene in step. */
export function connectScenes(viewer: Viewer, position: ScenePosition): void {
  const { root, timeline } = viewer;
  const scenes = [...new Set([...listScenes(timeline), wholeRun])];
  const hashOf = (scene: number): string => `#${nameSceneId(timeline, position, scene)}`;
  const findNamed = (): number | undefined => scenes.find((scene) => hashOf(scene) === location.hash);
  const head = [
    // A browser scrolls to these when the URL names a scene.
    scenes.map((scene) => tag('div', { class: 'anchor', id: hashOf(scene).slice(1) })),
    tag('div', { class: 'setup' }),
    tag('div', { class: 'bar' }, linkScenes(timeline, position, scenes, wholeRun)),
    tag('div', { class: 'told', 'aria-live': 'polite' }),
  ];
  root.insertAdjacentHTML('afterbegin', joinMarkup(head));
  addButtons(viewer, position);

  let inUrl = findNamed() ?? findOpeningScene(timeline);
  let told: number | null = null;
  viewer.scene = inUrl;
  viewer.onDrawn.push(() => {
    const { scene } = viewer;
    // A link from a table has already made an entry in the history.
    if (location.hash === `#${root.id}`) history.replaceState(null, '', hashOf(scene));
    else if (scene !== inUrl) history.pushState(null, '', hashOf(scene));
    inUrl = scene;
    if (scene === told) return;
    told = scene;
    const { setup = '', result } = findScene(timeline, scene);
    root.querySelector('.setup')!.textContent = setup;
    root.querySelector('.told')!.innerHTML = joinMarkup(writeResult(result));
    for (const link of root.querySelectorAll<HTMLElement>('[data-scene]'))
      link.ariaCurrent = String(Number(link.dataset['scene']) === scene);
  });
  addEventListener('popstate', () => {
    inUrl = location.hash === '' ? findOpeningScene(timeline) : (findNamed() ?? inUrl);
    if (location.hash === '' || findNamed() !== undefined) viewer.openScene(inUrl);
  });
  root.querySelector<HTMLElement>('.tabs')?.addEventListener('click', (event) => {
    const scene = (event.target as Element).closest('a')?.dataset['scene'];
    if (scene === undefined || event.ctrlKey || event.metaKey || event.shiftKey) return;
    // The browser would also scroll.
    event.preventDefault();
    viewer.openScene(Number(scene));
  });
}

/** Filters and plots are open for a load and folded otherwise, until the reader decides. */
function addButtons(viewer: Viewer, position: ScenePosition): void {
  const { root, timeline } = viewer;
  const add = (textContent: string, onClick: () => void): HTMLButtonElement => {
    const button = Object.assign(document.createElement('button'), { textContent });
    button.addEventListener('click', onClick);
    return root.querySelector('.bar')!.appendChild(button);
  };
  const addFold = (text: string, style: string, onOpened?: () => void): void => {
    let chosen: boolean | null = null;
    const update = (): void => {
      const isOpen = chosen ?? showsLoad(timeline, findScene(timeline, viewer.scene));
      button.ariaExpanded = String(root.classList.toggle(style, isOpen));
    };
    const button = add(text, () => {
      chosen = !root.classList.contains(style);
      update();
      if (chosen) onOpened?.();
    });
    viewer.onDrawn.push(update);
  };
  addFold('Zoom and filter', 'with-controls');
  if (timeline.plots.length > 0)
    addFold('Plots', 'with-plots', () => root.querySelector('.plot')!.scrollIntoView({ block: 'nearest' }));
  add('Save as SVG', () => saveSlide(viewer, position));
}

function saveSlide({ timeline, scene }: Viewer, position: ScenePosition): void {
  const svg = drawSlide(timeline, position, scene, document.querySelector('style')!.textContent);
  const page = /([\w.-]+)\.html?$/i.exec(location.pathname)?.[1] ?? 'replab';
  const href = URL.createObjectURL(new Blob([svg], { type: 'image/svg+xml' }));
  const download = `${page}-${nameSceneId(timeline, position, scene)}.svg`;
  Object.assign(document.createElement('a'), { href, download }).click();
}
