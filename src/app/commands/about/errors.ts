import { errorTable, type ErrorCode } from '../../../cluster/control/errors/error-table.ts';
import { describeErrorCode, usageError } from '../../../cluster/control/errors/errors.ts';
import { closestWord, didYouMean } from '../../../lib/closest-word.ts';
import { defineCommand } from '../../cli/command.ts';
import { fixed } from '../../cli/completes.ts';
import { withCompletion, optional } from '../../cli/params.ts';
import type { Style } from '../../../lib/style.ts';
import { table } from '../../text/table.ts';

const codes = Object.keys(errorTable) as readonly ErrorCode[];

export const errorsCommand = defineCommand({
  name: 'errors',
  summary: 'explain error codes and exit codes, and what to do about each',
  notes: [
    'Give an error code to see one error in full, or an exit code to list its errors. Words in capitals, such as NODE, are placeholders.',
    'A `definite` error means that the operation did not take effect. After any other error it may have, or still may.',
  ],
  args: {
    code: withCompletion(
      fixed(...codes),
      optional('CODE', 'a code such as no-answer, or an exit code such as 8'),
    ),
  },
  options: {},
  examples: [
    { run: 'replab errors', does: 'list all errors by exit code' },
    { run: 'replab errors not-replicated', does: 'explain one error' },
    { run: 'replab errors 9', does: 'list the errors whose outcome is unknown' },
  ],
  run(_context, { args: { code } }) {
    const rows = rowsFor(code).map(describeErrorCode);
    const inFull = code !== null && !isNumber(code);
    return Promise.resolve({
      kind: 'document',
      suggests: true,
      json: { schema: 'replab.errors/1', errors: rows },
      text: (style) => (inFull ? explained(rows[0]!, style) : listed(rows, style)),
    });
  },
});

type Row = ReturnType<typeof describeErrorCode>;

function rowsFor(asked: string | null): readonly ErrorCode[] {
  const byExit = codes.toSorted((a, b) => errorTable[a].exit - errorTable[b].exit);
  if (asked === null) return byExit;
  const found = byExit.filter((code) =>
    isNumber(asked) ? errorTable[code].exit === Number(asked) : code === asked,
  );
  if (found.length > 0) return found;
  const guess = didYouMean(closestWord(asked, codes));
  throw usageError(
    'errors',
    isNumber(asked)
      ? `No error has the exit code ${asked}.`
      : `There is no error ${JSON.stringify(asked)}.${guess}`,
  );
}

function isNumber(asked: string): boolean {
  return /^\d+$/.test(asked);
}

function listed(rows: readonly Row[], style: Style): string {
  const cells = rows.map(({ code, exit, definite, what }) => [
    { text: code, paint: 'bold' as const },
    String(exit),
    definite ? 'no' : { text: 'unknown', paint: 'caution' as const },
    what,
  ]);
  return table(['CODE', 'EXIT', 'DONE', 'MEANING'], cells, style, [1]);
}

function explained({ code, exit, outcome, definite, what, why, fix }: Row, style: Style): string {
  return [
    `${style.bold(code)}: ${what}`,
    `  why:  ${why}`,
    `  fix:  ${fix}`,
    `  exit: ${exit} (${outcome})`,
    definite
      ? '  definite: what you asked for did not happen, and will not happen'
      : style.caution('  not definite: what you asked for may have happened, or may still happen'),
  ].join('\n');
}
