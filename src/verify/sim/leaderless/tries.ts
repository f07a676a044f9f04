/**
 * Checks that a leaderless write takes effect no more often than its client sent it, and never if it was refused. A
 * client may retry a write, so the rules count its tries: a write that was sent twice and refused once may be on a
 * disk, but one that was refused both times may not.
 */
import { parseContext } from '../../../replication/causality/context.ts';
import type { Sibling } from '../../../replication/leaderless/siblings.ts';
import { isWrite, type Request, keyOfOp } from '../../../replication/requests/request.ts';
import type { VersionVector } from '../../../replication/causality/version-vector.ts';
import { must } from '../must.ts';
import { tagIn } from '../values.ts';

interface Tries {
  readonly request: Request;
  /** The number of tries that a node has begun to process. */
  stepped: number;
  /** The number of tries that were refused, or were deletions of nothing. */
  withoutEffect: number;
  /** The number of versions that the write has made. */
  made: number;
}

export class TriedWrites {
  readonly #tries = new Map<string, Tries>();

  /** Called when a node begins to process a request. */
  stepped(request: Request): void {
    const name = nameOfRequest(request);
    if (name === null) return;
    const tries = this.#tries.getOrInsert(name, { request, stepped: 0, withoutEffect: 0, made: 0 });
    tries.stepped += 1;
  }

  /** Called if the write was refused, or was a deletion of nothing. */
  didNothing(request: Request): void {
    const tries = this.#triesOf(nameOfRequest(request));
    if (tries === null) return;
    tries.withoutEffect += 1;
    checkRefusals(tries);
  }

  /** Called once for each new version. */
  made(version: Sibling): void {
    const tries = this.#triesOf(nameOfVersion(version));
    if (tries === null) return;
    tries.made += 1;
    checkRefusals(tries);
    must(tries.made <= tries.stepped, 'a write that was sent once is carried out once', () => ({
      write: nameOfVersion(version),
      sent: tries.stepped,
      carriedOut: tries.made,
    }));
  }

  /**
   * The versions of the key that the client had seen before it wrote this one. Null: the client did not name them, so
   * the write itself had to read them.
   */
  contextOf(key: string, version: Sibling): VersionVector | null {
    const request = this.#triesOf(nameOfVersion(version))?.request;
    if (request === undefined) return null;
    if (request.context !== undefined) return parseContext(key, request.context)?.seen ?? null;
    // A `put` of a named client without a context says that the client has seen nothing.
    return request.op.kind === 'put' && request.client !== undefined ? [] : null;
  }

  #triesOf(name: string | null): Tries | null {
    return name === null ? null : (this.#tries.get(name) ?? null);
  }
}

function checkRefusals({ request, stepped, withoutEffect, made }: Tries): void {
  must(
    withoutEffect < stepped || made === 0,
    'a write that was refused or did nothing is on no disk, then and later',
    () => ({
      key: keyOfOp(request.op),
      write: nameOfRequest(request),
    }),
  );
}

type Named = Pick<Sibling, 'value' | 'client' | 'seq'>;

/**
 * Identifies a write, because values are unique, and so are (client, seq). Null: deletions of clients without a name
 * cannot be distinguished.
 */
export function nameOfVersion({ value, client, seq }: Named): string | null {
  if (value !== null) return tagIn(value);
  return client === undefined || seq === undefined ? null : `del ${client} ${seq}`;
}

/** The fields that a write gives to the version that it makes. */
export function writtenBy({ op, client, seq }: Request): Named {
  return {
    value: op.kind === 'put' ? op.value : null,
    ...(client === undefined ? {} : { client }),
    ...(seq === undefined ? {} : { seq }),
  };
}

function nameOfRequest(request: Request): string | null {
  return isWrite(request.op) ? nameOfVersion(writtenBy(request)) : null;
}
