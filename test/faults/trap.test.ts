import { expect, test } from 'vitest';
import type { FaultParams } from '../../src/faults/fault.ts';
import { decodeFault, formatFault, outlineFault, parseFault } from '../../src/faults/faults.ts';
import { hasControls } from '../../src/lib/controls.ts';
import { fc } from '../support/property.ts';

test('the text of a trap keeps any pattern, is fit for a terminal, and names no node', async () => {
  const unit = fc.constantFrom(
    ...` '"\\/#$*;(\`\n\u001B\u202Eé`.split(''),
    'n1',
    '--nth',
    '--match',
    "$'",
    '😀',
  );
  const patterns = fc.string({ unit }).filter((text) => text.trim() !== '');
  await fc.assert(
    fc.property(patterns, (pattern) => {
      const trap = parseFault('trap', ['hang', '--match', pattern, '--nth', '2'], []) as FaultParams;
      expect(trap).toMatchObject({ nth: 2, match: pattern.trim().split(/\s+/).join(' ') });
      const text = formatFault(trap);
      expect(decodeFault(text, [])).toEqual(trap);
      expect(hasControls(text)).toBe(false);
      expect(outlineFault(text).groups.flat()).toEqual([]);
    }),
  );
});

test.for([
  ['trap lose', 'one of lose-request'],
  ['trap hang n1', 'one of lose-request'],
  ['trap hang --nth 0', 'from 1 to'],
  ['trap hang --match', 'a part of a statement'],
  ["trap hang --match ' '", 'a part of a statement'],
  ['trap hang --match a --match b', 'given twice'],
  ['trap hang --delay 1s', 'does not go with hang'],
  ['trap lose-reply --delay 0s', 'must be a duration'],
  ['trap lose-reply --ignore-retry', 'needs --delay'],
] as const)('`%s` is not valid', ([text, reason]) => {
  expect(decodeFault(text, ['n1'])).toContain(reason);
});
