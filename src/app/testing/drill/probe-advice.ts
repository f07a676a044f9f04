/**
 * Chooses the "usual fix" of a probe that fails without a fault. The quoted errors come first: after `DisallowedHost`, advice
 * on tables or on `$PORT` would send the user the wrong way. Only without any such evidence does the moment decide.
 */
import { findLastError } from '../program/output.ts';
import { isConnectionError } from './advice.ts';

/** When the probe has failed: as the first, as a later one, or in a burst. */
export type ProbeMoment = 'first' | 'later' | 'burst';

export interface ProbeErrors {
  readonly ofServer: string | null;
  readonly ofProbe: string | null;
}

export const probeFixes = {
  request: '$PORT needs `sh -c` and single quotes; a slow server needs --ready',
  write:
    'let each probe make the server write something new, such as $REPLAB_PROBE, and fail if that write fails (curl needs -f)',
  repeat: 'put $REPLAB_PROBE into each name that has to be unique, and turn off rate limits',
  load: "the server's timeouts are too short for so many probes at once; raise them, or choose a cheaper request",
  quoted: 'correct what the quoted error names',
};

const missingTable = /\b(?:table|relation)\b.*(?:does not|doesn't) exist|no such table/i;
const repeated = /duplicate|unique|already (?:exists|taken)|rate.?limit|too many requests|\b4[02]9\b/i;
/** curl has not reached the server: a malformed URL, an unknown host, or a refused connection. */
const unreached = /^curl: \([367]\)/;
/** The server has rejected the request with a 4xx status. */
const rejected = /^curl: \(22\).* 4\d\d\b/;
/** The server's output names a cause, which a line of an access log does not. */
const namesCause = /error|exception|fatal|panic/i;

/** The line that explains a failed probe best. A framework may name the cause without the word "error", and then log the request. */
export function findServerError(output: string): string | null {
  const lines = output.split('\n').filter((line) => !/\[(?:INFO|DEBUG)\]/.test(line));
  const last = findLastError(lines.join('\n'));
  if (last === null || namesCause.test(last) || isConnectionError(last)) return last;
  return lines.findLast((line) => /\b(?:invalid|denied|not allowed)\b/i.test(line))?.trim() ?? last;
}

export function adviseOnProbe(errors: ProbeErrors, moment: ProbeMoment, tablesFix: string): string {
  const [ofServer, ofProbe] = [errors.ofServer ?? '', errors.ofProbe ?? ''];
  const both = `${ofServer}\n${ofProbe}`;

  if (missingTable.test(both)) return tablesFix;
  if (repeated.test(both)) return probeFixes.repeat;
  if (moment === 'burst' && isConnectionError(ofServer)) return probeFixes.load;
  if (namesCause.test(ofServer) || (moment === 'first' && rejected.test(ofProbe))) return probeFixes.quoted;
  if (moment !== 'first') return probeFixes.repeat;
  if (unreached.test(ofProbe)) return probeFixes.request;
  return ofProbe.startsWith('curl: (22)') ? tablesFix : `${tablesFix}; ${probeFixes.request}`;
}

/** For a first probe that has failed without a connection to the database. It may have failed before it needed one. */
export function adviseOnUnconnected({ ofServer, ofProbe }: ProbeErrors, toConnect: string): string {
  // The other refusals, such as 401 and 404, can come from the data of another database.
  if (rejected.test(ofProbe ?? '') && ofProbe!.includes(' 400')) return probeFixes.quoted;
  if (rejected.test(ofProbe ?? '')) return `${probeFixes.quoted}; or else ${toConnect}`;
  if (unreached.test(ofProbe ?? '') && ofServer === null)
    return `${probeFixes.request}; or else ${toConnect}`;
  return ofProbe?.startsWith('curl: (22)') === true
    ? toConnect
    : `${toConnect}; or else ${probeFixes.request}`;
}
