import { escapeMarkup } from '../markup.ts';

/** An element, with all that a selector can ask about it. */
interface Styled {
  readonly name: string;
  readonly classes: readonly string[];
  readonly isFirst: boolean;
}

type Styles = Readonly<Record<string, string>>;

interface StyleRule {
  /** The compound selectors, from the outermost ancestor to the element. */
  readonly steps: readonly string[];
  readonly styles: Styles;
}

const ofShapes = /^(fill|stroke|opacity$|rx$)/;
const ofTexts = /^(fill|opacity$|font-(size|family|weight|style)$|text-(anchor|decoration)$)/;
const notInherited = new Set(['opacity', 'rx', 'text-decoration']);
const simpleSelector = /:(is|not)\(([^()]*)\)|[.:]?[\w-]+|./g;

/**
 * Turns the classes of an SVG from `tag` into plain attributes, in the light theme. Slide programs know no CSS variables,
 * and some no style sheets at all. `css` is the minified style of the page, so that both have one source for their styles.
 *
 * It knows selectors of names, classes, descendants, `:is`, `:not` and `:first-child`. Any other matches nothing.
 */
export function inlineStyle(svg: string, css: string): string {
  const rules = parseRules(css);
  const open: (Styled & { styles: Styles; hasChild: boolean })[] = [];
  // `tag` escapes every `<`, `>` and `"` in texts and values, so a pattern finds the elements.
  return svg.replaceAll(
    /<(\/?)(\w+)([^>]*?)(\/?)>/g,
    (whole, isEnd: string, name: string, given: string, isEmpty: string) => {
      if (isEnd) {
        open.pop();
        return whole;
      }
      const parent = open.at(-1);
      const element = {
        name,
        classes: / class="(.*?)"/.exec(given)?.[1]!.split(' ') ?? [],
        isFirst: !parent?.hasChild,
      };
      const styles = Object.fromEntries(
        Object.entries(parent?.styles ?? {}).filter(([key]) => !notInherited.has(key)),
      );
      for (const rule of rules)
        if (matchesSteps(rule.steps, element, open)) Object.assign(styles, rule.styles);
      if (parent) parent.hasChild = true;
      if (!isEmpty) open.push({ ...element, styles, hasChild: false });
      const kept = given.replaceAll(/ (class|data-[\w-]+)="[^"]*"/g, '');
      return `<${name}${kept}${writeStyles(name, styles, kept)}${isEmpty}>`;
    },
  );
}

/** Texts lose their halo: without `paint-order`, which slide programs ignore, it would cover the letters. */
function writeStyles(name: string, styles: Styles, given: string): string {
  if (['svg', 'g', 'title', 'desc'].includes(name)) return '';
  const applies = name === 'text' || name === 'tspan' ? ofTexts : ofShapes;
  return Object.entries(styles)
    .filter(([key]) => applies.test(key) && !given.includes(` ${key}="`))
    .map(([key, value]) => {
      const plain = mixColours(value.replaceAll(/currentColor/gi, styles['color']!)).replace(/px$/, '');
      return ` ${key}="${escapeMarkup(plain)}"`;
    })
    .join('');
}

/** Returns the rules from the weakest to the strongest. */
function parseRules(css: string): StyleRule[] {
  const light = css
    .replaceAll(/@media[^{]*\{(?:[^{}]*\{[^{}]*\})*\}/g, '')
    .replaceAll(/light-dark\((#\w+),[^)]*\)/g, '$1');
  const variables = new Map(
    [...light.matchAll(/(--[\w-]+):\s*([^;}]+)/g)].map(([, name, value]) => [name, value]),
  );
  const plain = light
    .replaceAll(/var\((--[\w-]+)\)/g, (_, name: string) => variables.get(name)!)
    .replaceAll(/font:([\d.]+px) /g, 'font-size:$1;font-family:');
  const rules = [...plain.matchAll(/([^{}]+)\{([^}]*)\}/g)].flatMap(([, selectors, body]) => {
    const styles = Object.fromEntries(body!.split(';').map((one) => one.split(':') as [string, string]));
    return selectors!
      .split(/,(?![^(]*\))/)
      .map((selector) => ({ steps: selector.trim().split(' '), styles }));
  });
  return rules.toSorted((a, b) => weighSelector(a.steps.join(' ')) - weighSelector(b.steps.join(' ')));
}

/** The specificity of a selector without ids. */
function weighSelector(selector: string): number {
  let weight = 0;
  for (const [part, , list] of selector.matchAll(simpleSelector)) {
    if (list !== undefined) weight += Math.max(...list.split(',').map(weighSelector));
    else if (part !== ' ') weight += /^[.:]/.test(part) ? 100 : 1;
  }
  return weight;
}

function matchesSteps(steps: readonly string[], element: Styled, ancestors: readonly Styled[]): boolean {
  if (!matchesCompound(steps.at(-1)!, element)) return false;
  let found = 0;
  for (const one of ancestors)
    if (found < steps.length - 1 && matchesCompound(steps[found]!, one)) found += 1;
  return found === steps.length - 1;
}

function matchesCompound(compound: string, element: Styled): boolean {
  // Most selectors are one class or name, and this runs for each pair of a rule and an element.
  if (/^\.?[\w-]+$/.test(compound)) return matchesName(compound, element);
  return [...compound.matchAll(simpleSelector)].every(([part, kind, list]) => {
    if (list !== undefined)
      return list.split(',').some((one) => matchesCompound(one, element)) === (kind === 'is');
    if (part === ':first-child') return element.isFirst;
    return matchesName(part, element);
  });
}

function matchesName(part: string, { name, classes }: Styled): boolean {
  return part.startsWith('.') ? classes.includes(part.slice(1)) : part === name;
}

function mixColours(value: string): string {
  const [, first, percent, second] = /^color-mix\(in srgb, ?#(\w+) (\d+)%, ?#(\w+)\)$/.exec(value) ?? [];
  if (first === undefined) return value;
  const read = (hex: string, i: number): number =>
    Number.parseInt(hex.length === 3 ? hex[i]!.repeat(2) : hex.slice(2 * i, 2 * i + 2), 16);
  const share = Number(percent) / 100;
  const channels = [0, 1, 2].map((i) => Math.round(read(first, i) * share + read(second!, i) * (1 - share)));
  return `#${channels.map((one) => one.toString(16).padStart(2, '0')).join('')}`;
}
