import { expect } from 'vitest';
import { ownLabs } from '../../../src/app/commands/shared/lab-names.ts';
import { openLab } from '../../../src/app/labs/catalogue.ts';
import { tourLabs } from '../../../src/app/labs/course/syllabus.ts';
import { blocksOf } from '../../../src/app/labs/lab.ts';

/** Notation that a new learner cannot read, and that the tour does not explain. */
const innerWords: Readonly<Record<string, RegExp>> = {
  'a class of messages': /--class|\(only (append|store|changes)\)/,
  'a safeguard of a test': /--(settle|within|min|limit|after|save)\b/,
  // The first lab explains `1@n1/3`, and lists of log entries begin each line with a position.
  'a position or an epoch in a sentence': /\S.*(?<![`\d])\d+@n\d/,
  'the number of a disk': /\bn\d\.\d/,
  'the id of a fault': /\bf\d+\b|in force/,
  'the code of an error': /\b(not-(leader|replicated|seen-yet)|no-quorum)\b/,
  'a percentile': /\bp(50|90|99)\b/,
  'an author who is the value': /\b(\w+) by \1\b/i,
  'a colour as a value': /\b(red|green|blue)\b/,
};

/** For each lab, what its screens have to show. */
const shown: Readonly<Record<string, readonly RegExp[]>> = {
  'version-vectors': [
    /│.* eggs.* version 2 /,
    /│.* milk +\{n1:1\} /,
    /│.* eggs.* n1:2 saw \{\} /,
    /│.* milk, eggs.* n\d:2 saw \{n1:1,n2:1\} /,
    /│.* milk ≠.* \{n1:1\} .* eggs ≠.* \{n2:1\} /,
  ],
  'happens-before': [/│ deleted +n1:2 .*│ 1 bottle ≠ +n1:1 /, /^ +n3 +n1:1 +\S+1 bottle/m],
  'leader-follower': [/first two have set up the cluster/],
  'log-statement': [
    /differ, for example in the code of row 1 of\s+coupons/,
    /│ tickets 2 +\S*\(\S*Alice/,
    /audit 1 receipt.*\n.*tickets 1 .*Alice.*Alice/,
  ],
  'log-wal': [/NODE +AT +BYTES +PAGE SIZE +FILE/],
  'log-logical': [/\/12:1-[^]*\/12:2-[^]*\/12-[^]*\/13-[^]*\/14-[^]*no record is\s+missing/],
  'sync-to-all-stops': [/4\s*n2\s*unknown\s*unknown\s*ok\s/, /n1 .* n3 .* n4 .*✕.* n2 /],
  'convergence-priority': [/equal +compared with n1, 1 key/],
};

/** A lab that is only a task has no steps. */
export function hasScreenChecks(name: string): boolean {
  return (name in shown || tourLabs.includes(name)) && blocksOf(openLab(ownLabs(), name)).length > 0;
}

/** Checks the screens in the page of a lab's run. They are those of the terminal. */
export function checkScreens(name: string, html: string): void {
  const screens = html.match(/<section class="screen\b.*?<\/section>/gs) ?? [];
  const text = screens.join('\n').replaceAll(/<[^>]*>/g, '');
  expect(text).toContain('$ replab ');
  for (const pattern of shown[name] ?? []) expect(text).toMatch(pattern);
  if (!tourLabs.includes(name)) return;
  const found = Object.entries(innerWords).flatMap(([what, pattern]) =>
    text.split('\n').flatMap((line) => (pattern.test(line) ? `${what}: ${line.trim()}` : [])),
  );
  expect(found).toEqual([]);
}
