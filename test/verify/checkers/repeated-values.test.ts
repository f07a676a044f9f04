import { expect, test } from 'vitest';
import { judgeReads } from '../../../src/verify/checkers/staleness.ts';
import { subjectOf } from '../../../src/verify/checkers/subject.ts';
import { readHistory } from '../../../src/verify/history/read-history.ts';
import { fc } from '../../support/property.ts';

test('a read is stale if it does not show the last write, even if its value is written again later', () => {
  const step = fc.record({ isWrite: fc.boolean(), pick: fc.nat(20) });
  fc.assert(
    fc.property(fc.array(step, { minLength: 1, maxLength: 25 }), (steps) => {
      const written: (number | null)[] = [null];
      let stale = 0;
      const lines = steps.flatMap(({ isWrite, pick }) => {
        const value = isWrite ? [null, 1, 2][pick % 3]! : written[pick % written.length]!;
        if (isWrite) written.push(value);
        else if (value !== written.at(-1)) stale += 1;
        const line = { process: 0, f: isWrite ? 'write' : 'read', key: 'x' };
        return [
          { ...line, type: 'invoke', value: isWrite ? value : null },
          { ...line, type: 'ok', value },
        ].map((one) => JSON.stringify(one));
      });
      const reads = judgeReads(subjectOf(readHistory(lines.join('\n')), { kind: 'register' }), () => false)!;
      expect(reads.filter(({ missed }) => missed > 0)).toHaveLength(stale);
    }),
  );
});
