import { unsupported, type Op, type Outcome, type Request } from './request.ts';

/** A field of a request, apart from its operation. A mode may not understand all of them. */
export type RequestPart = Exclude<keyof Request, 'op'>;

/** The requests that a mode understands. */
export interface Accepted {
  readonly operations: readonly Op['kind'][];
  readonly parts: readonly RequestPart[];
  /** Why the mode does not have other operations, as a clause. */
  readonly without?: Readonly<Partial<Record<Op['kind'], string>>>;
}

/**
 * Refuses a request that the mode would carry out in another way than its client asked for. A mode that ignores
 * `after`, for example, would answer with old data although the client was promised its own writes. Null: the mode
 * understands the request.
 */
export function refuseUnaccepted({ operations, parts, without }: Accepted, request: Request): Outcome | null {
  const { op } = request;
  if (!operations.includes(op.kind)) {
    const why = without?.[op.kind];
    return unsupported(
      `this mode has no operation \`${op.kind}\`${why === undefined ? '' : `, because ${why}`}`,
    );
  }
  const unknown = Object.keys(request).find((part) => part !== 'op' && !parts.includes(part as RequestPart));
  return unknown === undefined ? null : unsupported(`this mode does not follow \`${unknown}\``);
}
