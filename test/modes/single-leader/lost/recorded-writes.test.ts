import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readHistoryLines } from '../../../../src/modes/single-leader/lost/recorded-writes.ts';
import { tempDir } from '../../../support/until.ts';

test.for([
  ['a damaged header', 1, '{"li\n{}'],
  ['a damaged line', 1, '{"life":"a"}\n{"ty\n{}'],
  ['a last line that a load still writes', 0, '{"life":"a"}\n{"ty'],
  ['damage from before a reset', 0, '{"life":"b"}\n{"ty\n{}'],
] as const)('a history with %s gives %i reports of damage', async ([, reports, text]) => {
  const file = join(tempDir(), 'history.ndjson');
  writeFileSync(file, text);
  let damaged = 0;
  for await (const { isDamaged } of readHistoryLines(file, 'a', () => true)) if (isDamaged) damaged += 1;
  expect(damaged).toBe(reports);
});
