import { expect, test } from 'vitest';
import { usesPgCursor } from '../../../src/wire/postgres/reads/repeatable.ts';
import { describeReads } from '../../../src/app/testing/run/read-report-text.ts';
import { judgeReadReport } from '../../../src/app/testing/run/read-verdict.ts';
import { plain } from '../../../src/lib/style.ts';
import { CommitLedger } from '../../../src/wire/reads/ledger.ts';
import { ReadCheck } from '../../../src/wire/reads/read-check.ts';
import type { Repeated, SuspectRead } from '../../../src/wire/reads/read.ts';
import { hasTransaction, readGtids } from '../../../src/wire/reads/visibility.ts';

const write = (id?: number) => ({
  statement: `write ${id}`,
  pattern: 'write *',
  statements: [],
  tables: ['t'],
  database: 'app',
  ...(id && { transaction: String(id) }),
});
const now = ({ acknowledged }: CommitLedger, next: number, open: number[] = []) => ({
  acknowledged,
  database: 'app',
  replay: { next, open },
});
const listLacking = (...given: Parameters<typeof now>) =>
  [...given[0].listLacking(now(...given))].map((commit) => commit?.statement ?? 'unknown');

test('a replica may lack a commit with a lower id and an earlier answer', () => {
  const ledger = new CommitLedger();
  for (const end of [1, 2].map((id) => ledger.begin(write(id)))) end(true);
  ledger.begin(write(3))(false);
  expect(listLacking(ledger, 3, [1])).toEqual(['write 1']);
});

test('a commit without an id is replayed when a later one is', () => {
  const ledger = new CommitLedger();
  for (const id of [undefined, 5]) ledger.begin(write(id))(true);
  expect([5, 6].map((next) => listLacking(ledger, next).length)).toEqual([2, 0]);
});

const uuid = '3e11fa47-71ca-11e1-9e33-c80aa9429562';
test.for([
  [`${uuid}:4`, `${uuid}:1-3:5`, undefined, false],
  [`${uuid}:5`, `${uuid}:1-3:5`, undefined, true],
  ['0-1-17', '0-1-17,0-2-20', '0-2-20', true],
  // The log has it, and the tables do not yet.
  ['0-2-20', '0-1-17,0-2-20', '0-2-19', false],
  // An old leader has gone further on its own branch.
  ['0-2-18', '0-1-25', '0-1-25', false],
  ['0-1-1', '', '', false],
] as const)('%s in the GTIDs %s up to %s: %s', ([transaction, gtids, position, expected]) => {
  expect(hasTransaction({ gtids: readGtids(gtids, position) }, transaction)).toBe(expected);
});

test('a full ledger says what it does not know, until a reset', () => {
  const ledger = new CommitLedger(2);
  for (const id of [1, 2, 3]) ledger.begin(write(id))(true);
  expect(listLacking(ledger, 1)).toEqual(['write 3', 'write 2', 'unknown']);
  ledger.forget();
  expect(listLacking(ledger, 1)).toEqual([]);
});

const name = {
  statement: 'read 1',
  pattern: 'read *',
  text: 'read 1',
  identify: () => 1,
  findOrigin: () => ({ acceptAs: 'read *', comment: '', parameters: [] }),
};

async function checkOneRead(repeated: Repeated, meanwhile?: (ledger: CommitLedger) => unknown) {
  const check = new ReadCheck([], () => Promise.resolve(repeated));
  check.ledger.begin(write(1))(true);
  const read = {
    name,
    moment: now(check.ledger, 1),
    tables: ['t'],
    error: null,
    doubt: null,
    rows: 0,
    uncommitted: [],
  };
  check.watchAt('n2', () => {}).judge({ ...read, repeat: {} as SuspectRead }, () => {});
  meanwhile?.(check.ledger);
  return { ...(await check.report()), unread: [] };
}

const differs = {
  kind: 'differs',
  tables: ['t'],
  snapshot: { next: 4, open: [3] },
  detail: 'other \u001B[2J rows',
} as const;

test('the report names the read and the write, without control characters', async () => {
  expect(describeReads(await checkOneRead(differs), true, plain)).toEqual([
    '  stale        read 1',
    String.raw`               once at n2: other \u001b[2J rows`,
    '    missed     write 1',
    'The usual fix is to read at the leader after a write.',
    "If a statement may read old rows, accept it with `--allow 'read *'`.",
    '--accept keeps all these results in a file: see `replab help accepting`.',
  ]);
});

test('the hints have a pattern for the long statement of an ORM, and a way around a cursor', async () => {
  const report = await checkOneRead({ kind: 'unknown', reason: usesPgCursor });
  const pattern = `DECLARE "c_71" NO SCROLL CURSOR FOR SELECT ${'"t"."a", '.repeat(9)}"t"."b" FROM "t" WHERE "t"."id" = *`;
  const text = describeReads(
    { ...report, unjudged: [{ ...report.unjudged[0]!, pattern }] },
    true,
    plain,
  ).join(' ');
  expect(text).toContain(`--allow 'SELECT * FROM "t" WHERE "t"."id" = *'`);
  expect(text).toContain('DISABLE_SERVER_SIDE_CURSORS');
});

test("a concurrent write excuses a difference only if the leader's snapshot may have it", async () => {
  const later = [write(2), write(3), write(4), { ...write(4), isOpaque: true as const }];
  const reports = await Promise.all(later.map((one) => checkOneRead(differs, (ledger) => ledger.begin(one))));
  expect(reports.map((report) => judgeReadReport(report, true).exit)).toEqual([2, 1, 1, 2]);
});

test('the check passes only if it knows that no read was stale', async () => {
  const right = await checkOneRead({ kind: 'same' });
  const open = [
    await checkOneRead(differs, (ledger) => ledger.begin(write(2))),
    await checkOneRead({ kind: 'unknown', reason: 'no leader' }),
    { ...right, reads: 0, unread: [{ reason: 'a client speaks TLS', connections: 1 }] },
    {
      ...right,
      accepted: (await checkOneRead(differs)).stale.map((one) => ({ ...one, result: 'stale', reason: '' })),
      unlisted: 1,
    },
    null,
  ];
  expect([right, ...open].map((report) => judgeReadReport(report, true).exit)).toEqual([0, 2, 2, 2, 2, 2]);
  // Unless the user has named the check, a read without a verdict is a warning. An unlisted read may be a stale one.
  expect(open.map((report) => judgeReadReport(report, false))).toMatchObject(
    [0, 0, 0, 2, 0].map((exit) => ({ exit, tone: 'caution' })),
  );
  for (const empty of [{ reads: 0 }, { commits: 0 }])
    expect(judgeReadReport({ ...right, ...empty }, true)).toMatchObject({ exit: 0, tone: 'caution' });
});

test('a read whose answer breaks off after a row is not judged, also after a reset', async () => {
  const check = new ReadCheck([], () => expect.unreachable());
  check.ledger.begin(write(1))(true);
  const watch = check.watchAt('n2', () => {}, expect.unreachable);
  const begin = (hasRows: boolean) =>
    watch.begin({ name, moment: now(check.ledger, 1), tables: null, hasRows: () => hasRows });
  begin(true);
  begin(false);
  begin(true)();
  check.ledger.forget();
  expect(await check.report()).toMatchObject({
    reads: 1,
    unjudged: [{ times: 1, detail: 'its answer broke off after some rows' }],
  });
});

test.for([
  ['stale stale fresh', 'recovered'],
  ['stale stale', 'stale'],
  ['stale fresh', 'recovered'],
  ['stale unrelated fresh', 'unjudged'],
  ['stale fresh stale', 'stale,recovered'],
  ['stale other fresh', 'stale'],
  ['stale stale other fresh', 'stale'],
  ['stale stale t fresh', 'stale'],
] as const)(
  'reads at a replica and writes to tables, in the order %s, give: %s',
  async ([steps, expected]) => {
    const check = new ReadCheck([], () => Promise.resolve(differs));
    check.ledger.begin(write(1))(true);
    const watch = check.watchAt(
      'n2',
      (resume) => resume(),
      () => {},
    );
    for (const step of steps.split(' ')) {
      const next = { stale: 1, fresh: 9, unrelated: 9 }[step];
      if (next === undefined) check.ledger.begin({ ...write(2), tables: [step] })(true);
      else {
        const read = {
          name: step === 'unrelated' ? { ...name, identify: () => 2 } : name,
          moment: now(check.ledger, next),
          tables: ['t'],
          error: null,
          doubt: null,
          rows: next,
          uncommitted: [],
          repeat: {} as SuspectRead,
        };
        await new Promise<void>((resolve) => {
          if (!watch.judge(read, resolve)) resolve();
        });
      }
    }
    const report = await check.report();
    expect(
      (['stale', 'unjudged', 'recovered'] as const).filter((list) => report[list].length > 0).join(),
    ).toBe(expected);
  },
);
