import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readWelcome } from '../../../../src/app/main/welcome.ts';
import { labNames, ownLabs } from '../../../../src/app/commands/shared/lab-names.ts';
import { plain } from '../../../../src/lib/style.ts';
import { openAll, openLab } from '../../../../src/app/labs/catalogue.ts';
import { chaptersOf, engineOfLab } from '../../../../src/app/labs/lab.ts';
import { reportStanding } from '../../../../src/app/labs/course/standing-text.ts';
import { describeLab } from '../../../../src/app/labs/output/show.ts';
import { drawLabList } from '../../../../src/app/labs/course/list-table.ts';
import { describeCoursePosition } from '../../../../src/app/labs/course/further-work.ts';
import { findCoursePosition, findDoneLabs, findStanding } from '../../../../src/app/labs/course/standing.ts';
import {
  areOnlyTasksLeft,
  markLabDone,
  noProgress,
  saveProgress,
  saveTourChoice,
} from '../../../../src/app/labs/course/progress.ts';
import {
  courseLabs,
  courseParts,
  findCoursePart,
  tourLabs,
} from '../../../../src/app/labs/course/syllabus.ts';
import { builtInEngine } from '../../../../src/model/spec.ts';
import { courseChallenges } from '../../../../src/verify/challenges/course.ts';
import { tempDir } from '../../../support/until.ts';

const { labs } = openAll(ownLabs());

test('the course has each lab once, with one title, and needs no installed database', () => {
  expect(courseLabs.toSorted()).toEqual(labNames(ownLabs()));
  expect(labs.map(({ name }) => name)).toEqual(courseLabs);
  expect(new Set(labs.map(engineOfLab))).toEqual(new Set([builtInEngine]));
  for (const { source, front } of labs) expect(/^# (.*)$/m.exec(source)![1]).toBe(front.title);
});

test('the marks of all labs work, and no text cites the number of an event, which the screen hides', () => {
  for (const { name, markFlaws, source } of labs) {
    expect(markFlaws, name).toEqual([]);
    expect(source.match(/\{\{[^}]*\.(event|seq) *\}\}/g), name).toBeNull();
  }
});

/** The labs whose ideas or scenes a lab takes for granted. */
const needs: Readonly<Record<string, readonly string[]>> = {
  'exercise-why-replicate': ['why-availability', 'failover', 'failover-lost-writes'],
  'exercise-single-leader': ['sync-async', 'failover-lost-writes', 'eventual-consistency', 'monotonic-reads'],
  'exercise-multi-leader': ['conflict-detection', 'convergence-priority'],
  'exercise-leaderless': ['read-repair', 'quorums', 'quorum-limits'],
  'follower-catch-up': ['leader-follower'],
  'log-statement': ['new-follower'],
  'log-trigger': ['failover', 'log-logical'],
  'conflict-avoidance': ['conflict-detection'],
  'custom-on-read': ['convergence-record'],
  'topology-all-to-all': ['topology-circular', 'topology-star'],
  'leaderless-multi-dc': ['quorums'],
  tombstones: ['anti-entropy'],
  'semi-sync-handover': ['sync-async'],
  'failover-outside-world': ['failover-lost-writes'],
  'failover-timeout': ['failover'],
  'split-brain-both-down': ['split-brain'],
  'log-logical': ['log-statement', 'log-wal'],
  'quorum-limits': ['quorums'],
  'hinted-handoff': ['sloppy-quorum'],
  'version-vectors': ['happens-before'],
  consensus: ['split-brain'],
  'clock-skew': ['split-brain'],
  'lost-request': ['lost-reply'],
  'slow-node': ['sync-async', 'quorums'],
  'unique-names': ['conflict-avoidance', 'convergence-merge'],
  'try-single-leader': ['failover-lost-writes'],
  'try-multi-leader': ['convergence-lww'],
  'try-leaderless': ['read-repair'],
};

test('no lab comes before one that it needs', () => {
  for (const { name } of labs.filter(({ tasks }) => tasks.length > 0))
    expect(needs, 'a lab with tasks needs a row in `needs`').toHaveProperty(name);
  for (const order of [courseLabs, tourLabs]) {
    expect(order[0]).toBe('leader-follower');
    for (const [i, name] of order.entries())
      expect(order.slice(0, i), name).toEqual(expect.arrayContaining([...(needs[name] ?? [])]));
  }
});

test('the tour has a short task in each mode, and takes about an hour', () => {
  const tour = tourLabs.map((name) => openLab(null, name));
  const modesWithTask = tour.flatMap(({ front, tasks }) => tasks.map(() => front.modes[0]));
  expect(modesWithTask).toEqual(['single-leader', 'multi-leader', 'leaderless']);
  expect(tour.reduce((sum, { front }) => sum + front.minutes, 0)).toBeLessThanOrEqual(65);
});

test('the end of the tour names the challenges, `watch`, an exercise and the other labs', () => {
  const root = tempDir();
  for (const name of tourLabs) markLabDone(root, openLab(null, name));
  const place = findCoursePosition(root, openLab(null, tourLabs.at(-1)!), true);
  const text = describeCoursePosition(place, 'replab').join('\n');
  expect(text).toMatch(/replab challenge\n.*replab watch\n.*replab lab run .*\n.*replab lab list$/);
  expect(openLab(null, /lab run (\S+)/.exec(text)![1]!).tasks).not.toEqual([]);
});

test.for(courseParts.slice(0, -1))('$title ends with a practice task', (part) => {
  expect(openLab(null, part.labs.at(-1)!).tasks.at(-1)).toMatchObject({
    isGraded: false,
    examples: [{ mark: 'solution' }, { mark: 'wrong' }],
  });
});

test('the lab of a challenge names it, and so does the last lab of its part', () => {
  const root = tempDir();
  const listNamed = (names: readonly string[], isTour: boolean): readonly string[] =>
    names.flatMap((name) => {
      const lines = describeCoursePosition(findCoursePosition(root, openLab(null, name), isTour), 'replab');
      return [...lines.join('\n').matchAll(/replab challenge (\S+)/g)].map((found) => `${name}: ${found[1]}`);
    });
  const own = courseChallenges.map(({ lab, name }) => `${lab}: ${name}`);
  const endsOfParts = [
    'failover-timeout: failover',
    'exercise-single-leader: read-your-writes',
    'custom-on-read: many-leaders',
    'leaderless-multi-dc: quorums',
  ];
  expect(listNamed(courseLabs, false).toSorted()).toEqual([...own, ...endsOfParts].toSorted());
  expect(listNamed(tourLabs, true)).toEqual([
    'leader-follower: followers',
    'failover-lost-writes: failover',
    'read-your-writes: read-your-writes',
    'convergence-lww: many-leaders',
    'read-repair: quorums',
  ]);
});

test('a reader who has chosen nothing gets the tour, until three other labs are done; JSON keeps the whole course', () => {
  const root = tempDir();
  const offered = labs.slice(0, 4).map((lab) => {
    markLabDone(root, lab);
    const { json } = reportStanding(root, { action: 'status', tour: false }, { width: 80 });
    expect(json).toMatchObject({ track: 'course', total: labs.length });
    return /go on with (\w+ \d+)/.exec(
      readWelcome(() => root, { style: plain, width: 80, called: 'replab' }),
    )![1];
  });
  expect(offered).toEqual(['stop 2', 'stop 2', 'stop 2', 'lab 5']);
});

test('a number names a lab', () => {
  expect(openLab(null, '3').name).toBe(courseLabs[2]);
  expect(openLab(null, '59').name).toBe('lost-request');
  for (const number of [0, courseLabs.length + 1])
    expect(() => openLab(null, String(number))).toThrow(/no lab/);
});

test('the next lab is the first open one, but the end of a lab leads forward', () => {
  const root = tempDir();
  saveProgress(root, labs[2]!, { chapter: chaptersOf(labs[2]!).length, answers: [] });
  // The reader opens it again, and leaves at once.
  saveProgress(root, labs[2]!, noProgress);
  expect(findStanding(root, false)).toMatchObject({ done: 1, next: { number: 1 } });
  expect(findCoursePosition(root, labs[1]!)).toMatchObject({ number: 2, next: { number: 4 } });
  expect(findCoursePosition(root, labs.at(-1)!)).toMatchObject({ next: { number: 1 } });
  expect(findCoursePosition(root, labs[0]!, true)).toMatchObject({ next: { name: tourLabs[1] } });
  expect(findCoursePosition(root, { name: 'failover', file: join(root, 'failover.md') })).toBeNull();
});

test('an exercise is done only after its tasks', () => {
  const [root, lab] = [tempDir(), openLab(null, 'exercise-leaderless')];
  saveProgress(root, lab, { chapter: 1, answers: [true] });
  expect([findDoneLabs(root).size, areOnlyTasksLeft(root, lab)]).toEqual([0, true]);
  markLabDone(root, lab);
  expect([findDoneLabs(root).size, areOnlyTasksLeft(root, lab)]).toEqual([1, false]);
});

test.for([0, 1])('the progress of a release counts, with %i chapters left in each lab', (left) => {
  const root = tempDir();
  const stored = labs.map((lab) => [lab.name, { chapter: chaptersOf(lab).length - left, answers: [] }]);
  writeFileSync(join(root, '.lab-progress.json'), JSON.stringify(Object.fromEntries(stored)));
  expect(findStanding(root, false)).toMatchObject(
    left === 0 ? { done: labs.length, next: null } : { done: 0 },
  );
});

test.for(courseParts)('in the part $title, the list and its advice fit 80×24', (part) => {
  const at = courseLabs.indexOf(part.labs[0]!);
  const listed = labs.map((lab, i) => ({
    lab,
    number: i + 1,
    part: findCoursePart(lab.name),
    done: i < at,
    progress: null,
  }));
  const text = drawLabList(listed, { columns: 80, rows: 24, hasParts: true, style: plain });
  expect(text.split('\n').length).toBeLessThanOrEqual(21);
  expect(text).not.toMatch(/.{81}/);
  const open = courseParts.slice(courseParts.indexOf(part));
  for (const word of [...part.labs, ...open.map(({ title }) => title)]) expect(text).toContain(word);
  // The headings account for every lab, also where earlier parts share one.
  const sizes = [...text.matchAll(/\(labs (\d+)-(\d+),/g)].map(
    ([, from, to]) => Number(to) - Number(from) + 1,
  );
  expect(sizes.reduce((sum, size) => sum + size)).toBe(labs.length);
});

test('a bare `replab` offers the tour until the reader finishes it or chooses the course', () => {
  const root = tempDir();
  const welcomeAfter = (isTour: boolean): string => {
    saveTourChoice(root, isTour);
    return readWelcome(() => root, { style: plain, width: 80, called: 'replab' });
  };
  markLabDone(root, labs[0]!);
  expect(welcomeAfter(true)).toContain(`lab next --tour  go on with stop 2 of 11, ${tourLabs[1]}`);
  expect(welcomeAfter(false)).toContain('go on with lab 2 of');
  for (const name of tourLabs) markLabDone(root, openLab(null, name));
  expect(welcomeAfter(true)).toContain('go on with lab 2 of');
});

test("the sum of the course leaves out the user's own labs", () => {
  const own = { lab: labs[0]!, number: null, part: null, done: true, progress: null };
  const layout = { columns: 80, rows: null, hasParts: true, style: plain };
  expect(drawLabList([{ ...own, number: 1, part: 'One' }, own], layout)).toContain('1 of 1 lab done');
});

test('`lab show` ends with the challenge of a lab, but not for a file of the user with the same name', () => {
  const lab = openLab(null, 'read-repair');
  const aid = { readable: () => 'The page.', width: 80, called: 'replab' };
  const shown = [lab, { ...lab, file: 'mine/read-repair.md' }, openLab(null, 'log-wal')].map((one) =>
    describeLab(one, aid).text(plain),
  );
  expect(shown).toEqual([
    'The page.\n\nBuild it yourself: replab challenge quorums',
    'The page.',
    'The page.',
  ]);
});
