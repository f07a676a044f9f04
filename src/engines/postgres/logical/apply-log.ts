/**
 * Reads what the apply workers say only in the server's log: the last error of each subscription, with the LSN for
 * `ALTER SUBSCRIPTION … SKIP`, and the updates that they have skipped. These lines give the subscription with the OID 16400 an error at 0/1A2B:
 *
 *     ERROR:  duplicate key value violates unique constraint "t_pkey"
 *     DETAIL:  Key (id)=(1) already exists.
 *     CONTEXT:  processing remote data for replication origin "pg_16400" during … finished at 0/1A2B
 */
import type { ServerNode } from '../../../cluster/servers/server.ts';
import { parseLsn } from '../wal-point.ts';
import { followLogFile } from '../../../cluster/servers/process/log-tail.ts';

/** An error with which an apply worker has ended. */
export interface ApplyError {
  readonly reason: string;
  /** The LSN of the transaction's commit at the publisher. */
  readonly finish: number;
}

/** The user may choose any `log_line_prefix`. With `log_error_verbosity = verbose`, an SQLSTATE precedes the message. */
const logLine = /^(?!\t).*?([A-Z]+): {2}(?:[0-9A-Z]{5}: )?(.*)$/;
const applyContext = /^processing remote data for replication origin "pg_(\d+)" .* finished at (\w+\/\w+)$/;
/** Before version 18, the message has the level DEBUG1. From then on there is a counter too, but it comes a second late. */
const skippedUpdate =
  /^logical replication did not find row to be updated|^conflict detected .*conflict=update_missing$/;
/** A worker repeats its error twice a second, so older parts of the log do not matter. */
const maxReadBytes = 256 * 1024;
const maxDetailChars = 200;

export class ApplyLog {
  readonly #readLines: () => readonly string[];
  readonly #errors = new Map<string, ApplyError>();
  #skippedUpdates = 0;
  /** The last message, if it is an error. The server writes all lines of a message at once. */
  #lastError: { readonly message: string; detail: string } | null = null;

  /** The lines of earlier starts may belong to other data. */
  constructor({ logFile, logStart }: ServerNode) {
    this.#readLines = followLogFile(logFile, logStart, maxReadBytes);
  }

  /** `errors` has the last one for the OID of each subscription. `skippedUpdates` counts since the server has started. */
  read(): { readonly errors: ReadonlyMap<string, ApplyError>; readonly skippedUpdates: number } {
    for (const line of this.#readLines()) {
      const [, kind, text = ''] = logLine.exec(line) ?? [];
      // The last line of a longer detail has the rows.
      if (line.startsWith('\t') && this.#lastError !== null) this.#lastError.detail = line.slice(1);
      if (kind === undefined || kind === 'HINT') continue;
      if (skippedUpdate.test(text)) this.#skippedUpdates += 1;

      const error = this.#lastError;
      if (kind === 'DETAIL') {
        if (error !== null) error.detail = text;
        continue;
      }

      const context = kind === 'CONTEXT' ? applyContext.exec(text) : null;
      const [, oid, finish] = context ?? [];
      if (error !== null && oid !== undefined)
        this.#errors.set(oid, { reason: describeError(error, finish!), finish: parseLsn(finish!) });
      // The next attempt gets past a deadlock.
      this.#lastError =
        kind === 'ERROR' && text !== 'deadlock detected' ? { message: text, detail: '' } : null;
    }
    return { errors: this.#errors, skippedUpdates: this.#skippedUpdates };
  }
}

/** The LSN tells two transactions with the same error apart. */
function describeError({ message, detail }: Record<'message' | 'detail', string>, finish: string): string {
  const rows = detail === '' ? '' : `${detail.replace(/\.$/, '').slice(0, maxDetailChars)}; `;
  return `${message} (${rows}LSN ${finish})`;
}
