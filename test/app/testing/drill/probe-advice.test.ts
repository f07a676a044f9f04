import { expect, test } from 'vitest';
import { clusterWords } from '../../../../src/app/testing/drill/drilled-cluster.ts';
import { upstreamWords } from '../../../../src/app/testing/drill/drilled-upstream.ts';
import {
  adviseOnProbe,
  adviseOnUnconnected,
  findServerError,
  probeFixes,
} from '../../../../src/app/testing/drill/probe-advice.ts';

const status = (code: number) => `curl: (22) The requested URL returned error: ${code}`;
const refused = 'curl: (7) Failed to connect to 127.0.0.1 port 80';
const disallowed = "django.core.exceptions.DisallowedHost: Invalid HTTP_HOST header: '127.0.0.1'";

test.for([
  ['first', disallowed, status(400), probeFixes.quoted],
  ['first', null, status(401), probeFixes.quoted],
  ['first', 'error: relation "orders" does not exist', status(500), clusterWords.tablesFix],
  ['first', 'POST /orders 500', status(500), clusterWords.tablesFix],
  ['first', null, refused, probeFixes.request],
  ['first', null, null, `${clusterWords.tablesFix}; ${probeFixes.request}`],
  ['later', 'error: duplicate key value violates unique constraint', status(500), probeFixes.repeat],
  ['later', null, status(422), probeFixes.repeat],
  ['later', 'TypeError: order is undefined', status(500), probeFixes.quoted],
  ['burst', 'Error: Connection terminated unexpectedly', status(500), probeFixes.load],
  ['burst', null, status(429), probeFixes.repeat],
] as const)('a %s probe with %j and %j', ([moment, ofServer, ofProbe, fix]) => {
  expect(adviseOnProbe({ ofServer, ofProbe }, moment, clusterWords.tablesFix)).toBe(fix);
});

test('the advice for --upstream names no option that it refuses', () => {
  expect(
    adviseOnProbe({ ofServer: 'no such table', ofProbe: null }, 'first', upstreamWords.tablesFix),
  ).not.toContain('--init');
});

test.for([
  [disallowed, status(400), probeFixes.quoted],
  [null, status(401), `${probeFixes.quoted}; or else connect`],
  [null, refused, `${probeFixes.request}; or else connect`],
  ['Error: connect ECONNREFUSED 127.0.0.1:5432', status(500), 'connect'],
  [null, null, `connect; or else ${probeFixes.request}`],
] as const)('without a connection, after %j and %j', ([ofServer, ofProbe, fix]) => {
  expect(adviseOnUnconnected({ ofServer, ofProbe }, 'connect')).toBe(fix);
});

test.for([
  ['Invalid HTTP_HOST header\nBad Request: /', 'Invalid HTTP_HOST header'],
  ['[INFO] Booting worker with pid: 7', null],
  ['invalid cache entry\nError: no such table', 'Error: no such table'],
] as const)('the error of a server that prints %j', ([output, line]) => {
  expect(findServerError(output)).toBe(line);
});
