/**
 * Finds the commits in PostgreSQL's extended query protocol, so that a trap can drop the request or its reply.
 *
 * A driver sends an INSERT in autocommit as Parse, Bind, Execute and Sync, and the Sync commits it. So the proxy holds back
 * the Sync and the results, asks the server in a hidden query what the transaction has written, and only then sends the
 * Sync. In a transaction block, it does the same before the Execute of `COMMIT`. Each `yield*` waits for the server.
 */
import type { PgExchange, PgSteps } from './exchange.ts';
import { readPgName } from './messages.ts';
import { askForPgCommit, describeOpaquePgCommit } from './question.ts';

/** An Execute commits only if its statement is COMMIT or COMMIT PREPARED. */
export function* passPgExecute(exchange: PgExchange, message: Uint8Array): PgSteps {
  const { session } = exchange;
  const portal = session.portals.get(readPgName(message));
  const statement = portal?.sql?.statements[portal.index];
  const kind = statement?.kind;

  // While the check for stale reads is on, it sends the Execute of a read itself.
  if (yield* exchange.probe.passExecute(portal, message)) return;
  if (kind !== 'commit' && kind !== 'commit-prepared') return void exchange.send(message);

  if (!(yield* awaitEarlierRequests(exchange))) return void exchange.send(message);

  let commit = kind === 'commit' ? yield* askForPgCommit(exchange) : null;
  // COMMIT PREPARED works only outside a transaction block (status I).
  if (kind === 'commit-prepared' && session.status === 'I')
    commit = describeOpaquePgCommit(exchange, statement!);

  if (commit === null || commit === 'failed') exchange.send(message);
  else yield* exchange.commit(commit, () => exchange.finish(exchange.send(message)));
}

/** Outside a transaction block, a Sync commits all Executes before it. The server has completed them by then. */
export function* passPgSync(exchange: PgExchange, message: Uint8Array): PgSteps {
  const { session } = exchange;
  const canAsk = yield* awaitEarlierRequests(exchange);
  // During a COPY the server would ignore this Sync, so it is dropped. The client sends another one after the rows.
  if (session.requests.isCopying) return void (exchange.unsent = null);

  // The check for stale reads also needs the writes of a transaction block that stays open.
  if (canAsk) yield* exchange.probe.leader.askForWrites();

  const commit = canAsk && session.status === 'I' ? yield* askForPgCommit(exchange) : null;
  yield* exchange.commit(commit === 'failed' ? null : commit, () => exchange.finish(exchange.send(message)));
}

/** Holds back the results of the current transaction. False: the server would not run a query now, as after an error. */
function* awaitEarlierRequests(exchange: PgExchange): PgSteps<boolean> {
  yield* exchange.awaitReady();
  exchange.replies.hold('results');
  return yield* exchange.drain();
}
