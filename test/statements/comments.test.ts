import { expect, test } from 'vitest';
import { listStatementComments } from '../../src/statements/comments.ts';
import { wordPgStatement } from '../../src/wire/postgres/wording.ts';

test.each([
  ["-- it's  me \r\nselect 1 /*file='a.py'*/ -- end", ["-- it's me", "/*file='a.py'*/", '-- end']],
  [String.raw`select '/*a*/', "--", e'''\'--', date'\', $x$ -- $x$, $1 /* b /* c */ */`, ['/* b /* c */ */']],
  ["select 'amqp://me:secret@host' /*a*/", ['/*a*/']],
])('the comments of %j', (sql, comments) => {
  expect(listStatementComments(wordPgStatement(sql, false, false).text)).toEqual(comments);
});
