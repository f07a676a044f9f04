import { hideLogin } from './attached/attachment.ts';
import type { Endpoint } from './server-engine.ts';

const socketFailure = /\bE(?:CONN(?:REFUSED|RESET|ABORTED)|PIPE|TIMEDOUT|(?:HOST|NET)UNREACH)\b/;
/** The ways in which the clients of the engines say that the connection has ended. */
const ending =
  /^(?:closed$|aborted$|connection (?:terminated|lost)|client (?:was closed|has encountered a connection error)|the connection (?:has ended|was closed)|the (?:node|server) (?:closed the connection|did not answer)|no answer in time|th(?:e|is) operation was aborted)/i;

const longestText = 300;

/** The text of an error on one line and without the login. Null if it only says that no server was there to answer. */
export function quoteServerError(error: unknown, login?: Endpoint): string | null {
  if (!(error instanceof Error)) return String(error);
  const { message, code } = error as NodeJS.ErrnoException;
  if (socketFailure.test(`${code} ${message}`) || ending.test(message)) return null;
  const text = message || String(code);
  const line = (login === undefined ? text : hideLogin(text, login)).replaceAll(/[\s\p{Cc}]+/gu, ' ');
  return line.trim().slice(0, longestText).replace(/\.$/, '');
}
