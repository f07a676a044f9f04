/** Chooses the "usual fix" of a failure. Each rule needs evidence. Without any, the advice is empty. */
import { isSilencing, type AddressConnections } from '../../../model/address.ts';
import type { WaitingRequest } from '../../../model/query-gate.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { DatabaseWords } from './drilled-database.ts';
import type { DrillScenario } from './scenarios.ts';
import { isReadOnlyError } from './verdicts.ts';

export interface Evidence {
  readonly scenario: Pick<DrillScenario, 'addresses'>;
  readonly withinMs: number;
  readonly words: DatabaseWords;
  /** The line of the server, or else of a probe, that explains the failure best. */
  readonly error: string | null;
  /** The part of the server's output in which `error` was searched. */
  readonly output: string;
  readonly connections: Pick<AddressConnections, 'atOldLeader' | 'readersAtLeader'>;
  /** The server has no connection, and has opened none since the database is back. */
  readonly hasStoppedConnecting: boolean;
  readonly waiting: readonly WaitingRequest[];
  /** The old leader, if the server keeps sending to it while no new probe starts. */
  readonly retriesAt: NodeId | null;
}

const fixes = {
  readOnly: 'close a connection that gets a read-only error, or limit its lifetime',
  retryLoop: 'after a read-only error, close the connection and look for the leader again before you retry',
  script: 'load the script again after NOSCRIPT, because a new leader has an empty script cache',
  loading: 'retry a command for as long as it gets LOADING, because Redis has not run it',
  reconnect: 'drop a broken connection, and keep trying to open a new one',
  idle: 'detect a dead connection also while it only listens, with TCP keepalive or a heartbeat',
  timeout: 'give each query a client-side timeout that closes its connection',
  errorEvent: "listen for the 'error' event of the pool and of each connection",
};

/** For a server that has recovered from lost replies, but has left wrong data. */
export const retryFixes = {
  duplicate:
    'make the retry idempotent, with a unique key that stays the same in each attempt; or do not retry a write whose outcome is unknown',
  missing: 'report an error unless the database has confirmed the write',
};

const brokenConnection =
  /\b(?:connection|socket|client|link|channel)\b.{0,40}\b(?:closed|reset|lost|terminated|broken|failure|not queryable)|\b(?:closed|lost|bad|invalid) (?:the )?connection|CONNECTION_CLOSED|gone away|broken pipe|ECONNRESET|EPIPE/i;
/** gunicorn kills a worker that hangs, and then wonders whether it was out of memory. */
const killedWorker = /SIGKILL|signal 9\b/;
const timeout = /timed? ?out/i;

export function adviseOnCrash({ error, output }: Evidence): string {
  return output.includes("Unhandled 'error' event") ? fixes.errorEvent : adviseOnRedisError(error ?? '');
}

/** For a server that still runs. */
export function adviseOnFailure(evidence: Evidence, hangs: boolean): string {
  const { connections, waiting, withinMs, words } = evidence;
  const error = findOwnError(evidence);
  if (isReadOnlyError(error)) return fixes.readOnly;
  if (evidence.retriesAt !== null && !hasOtherCause(evidence)) return fixes.retryLoop;
  if (hangs && waiting.length > 0) return adviseOnWaits(waiting, words);
  const isSilent = isSilentScenario(evidence);
  if (!isSilent && brokenConnection.test(error)) return fixes.reconnect;
  if (isSilent && killedWorker.test(error))
    return `${fixes.timeout}; the worker was probably killed because its query hung`;
  if (hasOtherCause(evidence)) return adviseOnRedisError(error);
  const overdue = waiting.filter(({ forMs }) => forMs > withinMs);
  if (overdue.length > 0) return adviseOnWaits(overdue, words);
  if (evidence.hasStoppedConnecting && connections.atOldLeader === 0) return fixes.reconnect;
  if (connections.atOldLeader === 0 || waiting.length > 0) return '';
  return isSilent ? fixes.idle : hangs ? '' : fixes.readOnly;
}

/** The server has timeouts, and is still working through the dead connections of its pool. */
export function isDrainingPool(evidence: Evidence): boolean {
  const { waiting, withinMs } = evidence;
  return waiting.length > 0 && waiting.every(({ forMs }) => forMs <= withinMs) && !hasOtherCause(evidence);
}

/** The program reports an error that its connections do not explain. */
export function hasOtherCause(evidence: Evidence): boolean {
  const error = findOwnError(evidence);
  return error !== '' && !isReadOnlyError(error) && !isConnectionError(error);
}

export function isConnectionError(line: string): boolean {
  return timeout.test(line) || brokenConnection.test(line);
}

function adviseOnRedisError(error: string): string {
  if (/NOSCRIPT|No matching script/i.test(error)) return fixes.script;
  return /LOADING|loading the dataset|BusyLoading/.test(error) ? fixes.loading : '';
}

/** Only keepalive ends the wait for an acknowledged request, and only the user timeout that for an unacknowledged one. */
function adviseOnWaits(waiting: readonly WaitingRequest[], { hangFixes }: DatabaseWords): string {
  const queries = waiting.filter(({ isLogin }) => !isLogin);
  const acknowledged = queries.flatMap(({ loss }) => (loss?.isAcknowledged === true ? loss : []));
  const isKeepaliveOn = acknowledged.every(({ keepaliveMs }) => keepaliveMs !== null);
  const settings = [
    ...(acknowledged.length === 0 ? [] : [isKeepaliveOn ? 'shorter TCP keepalive times' : 'TCP keepalive']),
    ...(queries.some(({ loss }) => loss?.isAcknowledged === false) ? ['tcp_user_timeout'] : []),
  ];
  const forQueries = [
    fixes.timeout,
    ...hangFixes,
    ...(settings.length === 0 ? [] : [`set ${settings.join(' and ')}`]),
  ].join(', or ');
  return [
    ...(queries.length > 0 ? [forQueries] : []),
    ...(queries.length < waiting.length
      ? ['set a timeout that covers the login of a new connection, and closes it']
      : []),
  ].join('; ');
}

/** The messages of curl are about the connection to the user's server, and say nothing of the database. */
function findOwnError({ error }: Evidence): string {
  return error === null || error.startsWith('curl: ') ? '' : error;
}

export function isSilentScenario({ scenario }: Evidence): boolean {
  return scenario.addresses.some(isSilencing);
}
