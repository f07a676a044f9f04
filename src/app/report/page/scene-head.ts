import { tag, type MarkupChild } from './markup.ts';
import type { PageResult, Timeline, Tone } from './page-data.ts';
import { findScene, listScenes, nameSceneId, numberScene, type ScenePosition } from './scenes.ts';

/** Stands before a result, so that its tone does not depend on colour. */
export const resultSigns: Readonly<Record<Tone, string>> = { good: '✓', warn: '!', bad: '✗', plain: '›' };

export function writeResult(result: PageResult | undefined): MarkupChild {
  return (
    result !== undefined &&
    tag(
      'p',
      { class: `result ${result.tone}`, 'data-sign': resultSigns[result.tone] },
      tag('span', {}, result.text),
    )
  );
}

export function linkScenes(
  timeline: Timeline,
  position: ScenePosition,
  scenes: readonly number[],
  current: number,
): MarkupChild {
  const links = scenes.map((scene) => {
    const { title } = findScene(timeline, scene);
    const number = numberScene(timeline, position, scene);
    const href = `#${nameSceneId(timeline, position, scene)}`;
    return tag(
      'a',
      { href, title, 'data-scene': scene, 'aria-current': String(scene === current) },
      number !== null && tag('b', {}, `${number} `),
      title,
    );
  });
  // The scenes of the run's other clusters have their own figures.
  const others = position.titles.map((title, i) =>
    tag(
      'a',
      { href: `#${position.prefix}scene-${i + 1}`, title, 'aria-current': 'false' },
      tag('b', {}, `${i + 1} `),
      title,
    ),
  );
  const all = others.toSpliced(position.before, listScenes(timeline).length, ...links);
  return all.length > 1 && tag('nav', { class: 'tabs', 'aria-label': 'Scenes' }, all);
}
