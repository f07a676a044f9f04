import { expect, test } from 'vitest';
import { plain } from '../../../src/lib/style.ts';
import { digestLab, writeHandout } from '../../../src/app/labs/exercises/handout.ts';
import { judgePrediction, listQuestions } from '../../../src/app/labs/questions/questions.ts';
import type { Lab } from '../../../src/app/labs/lab.ts';
import { readLab } from '../../../src/app/labs/parse/read-lab.ts';
import { describeLab } from '../../../src/app/labs/output/show.ts';
import { labTemplate } from '../../../src/app/labs/skeleton.ts';

const read = (text: string): Lab => readLab('one', 'one.md', text);
const lab = read(labTemplate);

test('the tick decides a plain question, and a handout cannot judge it', () => {
  const judge = (one: Lab): readonly string[] =>
    ['a', 'b'].map((letter) => judgePrediction(listQuestions(one)[1]!, letter, null).verdict);
  const handout = read(writeHandout(lab));
  expect(judge(lab)).toEqual(['wrong', 'right']);
  expect(judge(handout)).toEqual(['unknown', 'unknown']);
  expect(digestLab(handout)).toBe(digestLab(lab));
});

test('nothing that `lab show` prints depends on the tick or its explanation', () => {
  const other = read(
    labTemplate.replace('[x]', '[ ]').replace('[ ] Every', '[X] Every').replace('leader first', 'nodes'),
  );
  const show = (one: Lab): unknown => {
    const shown = describeLab(one, { readable: (text) => text, width: 80, called: 'replab' });
    return [shown.json, shown.text(plain)];
  };
  expect(listQuestions(other)).not.toEqual(listQuestions(lab));
  expect(show(other)).toEqual(show(lab));
});

test.for([
  ['- [ ] Every', '- [x] Every'],
  ['- [ ] Every', '\n- Every'],
  ['- [ ] Every', '- [ ] c\n- [ ] d\n- [ ] Every'],
  ['commands: 4', 'seconds: 5\ncommands: many'],
  ['commands: 4', 'seconds: 5\ncomands: 4'],
  ['commands: 4', 'seconds: 5\nseconds: 6'],
  ['up --nodes 2', 'put early 1'],
  ['```replab fix', '[a]: b\n\n[a]: c\n\n```replab fox'],
  ['{{ fresh.value }}', '{{ fresh.( }}'],
] as const)('the error names the line of the mistake: %j becomes %j', ([right, wrong]) => {
  const line = (labTemplate.slice(0, labTemplate.indexOf(right)) + wrong).split('\n').length;
  expect(() => read(labTemplate.replace(right, wrong))).toThrow(`one.md:${line} `);
});

test('each missing closing fence is reported at the start of its block', () => {
  const lines = labTemplate.split('\n');
  const ends = [...lines.keys()].filter((i) => lines[i] === '```');
  expect(ends).toHaveLength(8);
  for (const end of ends) {
    const line = lines.slice(0, end).findLastIndex((one) => one.startsWith('```')) + 1;
    const facts = expect.objectContaining({ line, detail: expect.stringContaining('block is not closed') });
    expect(() => read(lines.toSpliced(end, 1).join('\n'))).toThrow(expect.objectContaining({ facts }));
  }
});

test('a handout keeps the mark of a point, but no line of its sentence', () => {
  const longer = read(labTemplate.replace(/# point: .*/, '$&\n# show: x\n# It is stale.'));
  expect(writeHandout(longer)).toContain('\n# point:\n# show: x\nget x');
});
