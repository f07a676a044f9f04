import { expect, test } from 'vitest';
import { explainVerdict } from '../../../src/app/commands/checks/claim-words.ts';
import type { CheckReport } from '../../../src/verify/checkers/check-report.ts';

test('a valid verdict names the writes whose loss it could not have seen', () => {
  const claims = [{ name: 'lost-writes', verdict: 'valid', figures: { overwritten: 84 } }];
  const report = { verdict: 'valid', claims, unjudged: [] } as unknown as CheckReport;
  expect(explainVerdict(report)).toBe('1 claim held; 84 overwritten writes not checked.');
});
