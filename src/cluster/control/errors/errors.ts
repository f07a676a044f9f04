/**
 * `ReplabError`, the one class of errors that users see, and the conversions from and to it.
 *
 * An error is a code and its *facts*, the values for its texts: `new ReplabError('no-such-node', { node: 'n7' })`. The code
 * selects a definition in `errorTable`, which has the exit code and the texts. Anything else that is thrown is a bug in
 * replab: it becomes the error `internal`, with exit code 70, and with the source line in the fact `thrownAt`.
 */
import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { InvariantError, unreachable } from '../../../lib/assert.ts';
import { formatPosition } from '../../../replication/log/position.ts';
import type { Outcome } from '../../../replication/requests/request.ts';
import { errorTable, refusedCodes, unknownCodes, type ErrorCode, type FactsOf } from './error-table.ts';
import { outcomeOf, type ExitCode } from './exit-codes.ts';
import type { Facts } from '../message.ts';
import { findThrowingLine } from '../../os/source-lines.ts';
import { messageOf } from '../../../lib/text.ts';
import {
  publishFacts,
  restoreFacts,
  type ErrorFacts,
  type DefinitionFacts,
  type OnlyFacts,
  type RequestFact,
  type PublishedFacts,
} from './facts.ts';
import { endsWithGuess } from '../../../lib/closest-word.ts';

interface ErrorWith<Code extends ErrorCode> extends Error {
  readonly name: 'ReplabError';
  readonly code: Code;
  /** True: the operation certainly did not happen, and will not happen later. */
  readonly definite: boolean;
  /** The facts in the stable form that JSON and the library show, which has only scalars. */
  readonly facts: PublishedFacts<FactsOf<Code>>;
  /** The facts as they were thrown. Use these to make another error from this one. */
  readonly given: ErrorFacts<FactsOf<Code>>;
}

/** A test of `code` narrows the type of the facts. */
export type ReplabError<Code extends ErrorCode = ErrorCode> = { [One in Code]: ErrorWith<One> }[Code];

/** A class can neither have a union as its type nor a generic constructor, so its type is written separately. */
interface ErrorClass {
  new <Code extends ErrorCode, Given>(
    code: Code,
    facts?: OnlyFacts<Given, FactsOf<Code>>,
    options?: ErrorOptions,
  ): ReplabError;
  [Symbol.hasInstance](value: unknown): value is ReplabError;
}

export const ReplabError = class extends Error {
  override readonly name = 'ReplabError';
  readonly code: ErrorCode;
  readonly facts: Facts;
  readonly #given: ErrorFacts;

  constructor(code: ErrorCode, facts: ErrorFacts = {}, options: ErrorOptions = {}) {
    const given = code === 'internal' ? withThrowingLine(facts, options) : facts;
    super(`${code}: ${summarizeError({ code, given })}`, options);
    this.code = code;
    this.facts = publishFacts(given);
    this.#given = given;
  }

  get given(): ErrorFacts {
    return this.#given;
  }

  get definite(): boolean {
    return errorTable[this.code].definite;
  }
} as unknown as ErrorClass;

/**
 * Adds the source line of a bug as `thrownAt`, unless the error comes from another process and has one. An abort, as
 * when a client leaves the supervisor, is no bug and gets no line.
 */
function withThrowingLine(facts: ErrorFacts<'thrownAt'>, options: ErrorOptions): ErrorFacts<'thrownAt'> {
  if (options.cause instanceof Error && options.cause.name === 'AbortError') return facts;
  return { ...facts, thrownAt: facts.thrownAt ?? findThrowingLine(new Error('here', options)) };
}

type AllFacts = DefinitionFacts<FactsOf<ErrorCode>>;

export function hasErrorCode<Code extends ErrorCode>(
  error: unknown,
  ...codes: readonly Code[]
): error is ReplabError<Code> {
  return error instanceof ReplabError && codes.some((code) => code === error.code);
}

/** With a `command`, the error points to that command's `--help`. */
export function usageError(command: string | null, message: string): ReplabError {
  return new ReplabError('usage', { command, message });
}

/** The error as printed, and as `error` in the output of `--json`. */
export interface ErrorDescription {
  readonly code: ErrorCode;
  readonly definite: boolean;
  readonly what: string;
  readonly why: string;
  readonly fix: string;
}

export function describeError({ code, given }: { code: ErrorCode; given: ErrorFacts }): ErrorDescription {
  const { definite, what, why, fix } = errorTable[code];
  const facts = given as AllFacts;
  return { code, definite, what: what(facts), why: why(facts), fix: fix(facts) };
}

/** The error and its cause, for readers who typed no command line, and so have no use for its usage. */
export function summarizeError(error: { code: ErrorCode; given: ErrorFacts }): string {
  const texts = errorTable[error.code];
  const [what, why] = [texts.what(error.given as AllFacts), texts.why(error.given as AllFacts)];
  return error.code === 'usage' || why === what ? what : `${what} ${why}`;
}

/** As `describeError`, but a part that would tell a person nothing new is empty. JSON always has all parts. */
export function describeBriefly(error: ReplabError): ErrorDescription {
  const full = describeError(error);
  if (error.code !== 'usage') return full.why === full.what ? { ...full, why: '' } : full;
  // Only a malformed command line needs the usage and the help. Other messages say what was expected, or suggest a word.
  const { isMalformed, command, usage } = error.given;
  const needsHelp = (isMalformed === true || !command) && !endsWithGuess(full.what);
  const hasArguments = /[A-Z|]/.test(usage ?? '');
  return { ...full, why: needsHelp && hasArguments ? full.why : '', fix: needsHelp ? full.fix : '' };
}

/** `describeErrorCode` leaves these facts out, and so gets the general form of each text. */
const optionalFacts: readonly (string | symbol)[] = [
  'message',
  'detail',
  'because',
  'advice',
  'remedy',
  'fix',
  'candidate',
  'alternative',
  'goesOn',
  'origin',
  'meant',
  'look',
  'holders',
  'copies',
  'database',
  'onlyIn',
  'fault',
  'withinMs',
  'thrownAt',
] satisfies (keyof AllFacts)[];

/** Describes an error's definition, for `replab errors`. Words in capitals (`NODE`) stand for the facts. */
export function describeErrorCode(code: ErrorCode) {
  const given = new Proxy(
    {},
    { get: (_, name) => (optionalFacts.includes(name) ? undefined : inCapitals(name)) },
  );
  const { exit } = errorTable[code];
  const { definite, what, why, fix } = describeError({ code, given });
  return { code, exit, outcome: outcomeOf(exit), definite, what, why, fix };
}

function inCapitals(name: string | symbol): string {
  return String(name)
    .replaceAll(/(?=[A-Z])/g, '-')
    .toUpperCase();
}

export function exitCodeOf(error: ReplabError): ExitCode {
  return errorTable[error.code].exit;
}

/** Turns any thrown value into an error of the table. Unexpected errors are bugs, and become `internal`. */
export function toReplabError(error: unknown): ReplabError {
  if (error instanceof ReplabError) return error;
  const message = messageOf(error);
  if (error instanceof Error && 'syscall' in error && error.syscall === 'uv_cwd')
    return new ReplabError('usage', { message: 'The current folder no longer exists.' }, { cause: error });
  if (isPortShortage(error)) return new ReplabError('no-free-port', {}, { cause: error });
  const kind = error instanceof InvariantError ? 'broken invariant: ' : '';
  return new ReplabError('internal', { message: `${kind}${message}` }, { cause: error });
}

export class PortShortage extends Error {}

export function isPortShortage(error: unknown): boolean {
  // From the proxy or a node, only the error's message arrives. If it names no port, the caller asked for any free
  // port, and there was none.
  const ofListen = /listen EADDR(?:INUSE|NOTAVAIL): [a-z ]+ 127\.0\.0\.1(?!:)/;
  return error instanceof PortShortage || ofListen.test(messageOf(error));
}

/** The error for a file or folder in the state directory that cannot be written. */
export function stateFileError(path: string, error: unknown): ReplabError {
  const facts = { path, detail: (error as Error).message };
  return new ReplabError(isDiskFull(error) ? 'disk-full' : 'state-unwritable', facts, { cause: error });
}

/** The error for a file that was named by the user and cannot be written. */
export function userFileError(command: string, file: string, error: unknown): ReplabError {
  const { code, message: detail } = error as NodeJS.ErrnoException;
  const message =
    (code === 'ENOENT' && !existsSync(dirname(file))) || code === 'ENOTDIR'
      ? `There is no folder ${dirname(file)}.`
      : `${file} cannot be written: ${code}.`;
  return isDiskFull(error)
    ? new ReplabError('not-written', { what: file, detail }, { cause: error })
    : new ReplabError('usage', { command, message }, { cause: error });
}

const fileErrorTexts: Readonly<Record<string, string>> = {
  ENOENT: 'There is no such file or folder.',
  ENOTDIR: 'A file stands where the path needs a folder.',
  EISDIR: 'It is a folder.',
  EACCES: 'You have no permission to read it.',
};

/** Says in a sentence why a file or folder of the user cannot be read. */
export function explainReadError(error: unknown): string {
  const { code = 'an unknown error' } = error as NodeJS.ErrnoException;
  return fileErrorTexts[code] ?? `The system reports ${code}.`;
}

function isDiskFull(error: unknown): boolean {
  return ['ENOSPC', 'EDQUOT', 'EFBIG'].includes((error as NodeJS.ErrnoException).code ?? '');
}

/** Restores an error from the socket. A code that this version does not know becomes `internal`. */
export function errorFromWire(code: string, facts: Facts): ReplabError {
  if (Object.hasOwn(errorTable, code)) return new ReplabError(code as ErrorCode, restoreFacts(facts));
  return new ReplabError('internal', { message: `the supervisor answered ${code} ${JSON.stringify(facts)}` });
}

/**
 * The error for the outcome of an operation; null for `ok`. `given`: what the caller knows, such as cluster and node.
 */
export function errorOfOutcome<Given>(
  outcome: Outcome,
  given?: OnlyFacts<Given, RequestFact>,
): ReplabError | null {
  const facts: ErrorFacts<RequestFact> = given ?? {};
  switch (outcome.type) {
    case 'ok':
      return null;
    case 'refused':
      return new ReplabError(refusedCodes[outcome.code], {
        ...facts,
        writer: outcome.leader ?? null,
        ...(outcome.code === 'node-stopping' && { state: 'stopping' }),
        ...(outcome.detail === undefined ? {} : { detail: outcome.detail }),
        ...(outcome.advice === undefined ? {} : { advice: outcome.advice }),
        ...(outcome.suspects === undefined ? {} : { suspects: outcome.suspects.join(',') }),
        ...(outcome.lost === undefined ? {} : lostFacts(outcome.lost)),
      });
    case 'unknown':
      return new ReplabError(unknownCodes[outcome.code], {
        ...facts,
        at: outcome.at === undefined ? null : formatPosition(outcome.at),
        copies: outcome.copies ?? null,
        ...(outcome.isBelowQuorum && { isBelowQuorum: true }),
        ...(outcome.detail === undefined ? {} : { detail: outcome.detail }),
        ...(outcome.advice === undefined ? {} : { advice: outcome.advice }),
        ...(outcome.holders === undefined
          ? {}
          : {
              holders: [
                ...outcome.holders,
                ...(outcome.standIns ?? []).map(({ node, home }) => `${node} (a hint for ${home})`),
              ].join(', '),
            }),
        ...(outcome.context === undefined ? {} : { context: outcome.context }),
      });
    default:
      return unreachable(outcome);
  }
}

/** The facts of `write-lost`. */
function lostFacts({ token, forkedAt, perhaps }: NonNullable<Extract<Outcome, { type: 'refused' }>['lost']>) {
  return { token: formatPosition(token), forkedAt: formatPosition(forkedAt), ...(perhaps && { perhaps }) };
}
