import { expect, test } from 'vitest';
import { cutOutMiddle } from '../../src/model/read-report.ts';
import { matchesStatement } from '../../src/statements/patterns.ts';
import { shortenStatement } from '../../src/model/trap-words.ts';

test.each([
  ['insert into users', 'INSERT INTO "Users" ("id")', true],
  ['from users where', 'SELECT 1 FROM "public"."Users" WHERE true', true],
  ['from public.users', 'SELECT 1 FROM "public"."Users"', true],
  ['from users', 'SELECT 1 FROM "audit"."Users"', false],
  ['from "user"', 'SELECT 1 FROM "users"', false],
])('the pattern %s on %s gives %s', (pattern, statement, isMatch) => {
  expect(matchesStatement(pattern, statement)).toBe(isMatch);
});

test.each([
  [
    'INSERT INTO "Mails" ("id","to","body","createdAt","updatedAt") VALUES (DEFAULT,$1,$2,$3,$4) RETURNING "id"',
    'INSERT INTO "Mails" ("id","to",…) VALUES (DEFAULT,$1,…) RETURNING "id"',
  ],
  [
    'SELECT "u"."id", "u"."name", "u"."email", "o->p"."id" AS "o.p.id" FROM "Users" AS "u" WHERE "u"."id" = 1',
    'SELECT "u"."id", "u"."name", … FROM "Users" AS "u" WHERE "u"."id" = 1',
  ],
  ['insert into t values (1, 2, 3, 4)', 'insert into t values (1, 2, 3, 4)'],
])('a shortened statement keeps its tables, and works as a pattern: %s', (statement, shown) => {
  expect(shortenStatement(statement)).toBe(shown);
  for (const pasted of [shown, shortenStatement(statement, 30), cutOutMiddle(statement, 30)])
    expect(matchesStatement(pasted, statement)).toBe(true);
});
