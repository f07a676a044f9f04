import type { PgExchange, PgSteps } from './exchange.ts';
import { readPgName } from './messages.ts';
import { askForPgCommit, describeOpaquePgCommit } from './question.ts';

/** An Execute commits only if its statement says so. */
export function* passPgExecute(exchange: PgExchange, message: Uint8Array): PgSteps {
  const { session } = exchange;
  const portal = session.portals.get(readPgName(message));
  const statement = portal?.sql?.statements[portal.index];
  const kind = statement?.kind;
  if (yield* exchange.probe.passExecute(portal, message)) return;
  if (kind !== 'commit' && kind !== 'commit-prepared') return void exchange.send(message);
  yield* exchange.awaitReady();
  exchange.replies.hold('results');
  if (!(yield* exchange.drain())) return void exchange.send(message);
  let commit = kind === 'commit' ? yield* askForPgCommit(exchange) : null;
  if (kind === 'commit-prepared' && session.status === 'I')
    commit = describeOpaquePgCommit(exchange, statement!);
  if (commit === null || commit === 'failed') exchange.send(message);
  else yield* exchange.commit(commit, () => exchange.finish(exchange.send(message)));
}

/** Outside a transaction block, a Sync commits all Executes before it. The server has completed them by then. */
export function* passPgSync(exchange: PgExchange, message: Uint8Array): PgSteps {
  const { session } = exchange;
  yield* exchange.awaitReady();
  exchange.replies.hold('results');
  const isOpen = yield* exchange.drain();
  // The server would ignore this Sync, and the client sends another one after the rows.
  if (session.requests.isCopying) return void (exchange.unsent = null);
  if (isOpen) yield* exchange.probe.leader.askForWrites();
  const commit = isOpen && session.status === 'I' ? yield* askForPgCommit(exchange) : null;
  yield* exchange.commit(commit === 'failed' ? null : commit, () => exchange.finish(exchange.send(message)));
}
