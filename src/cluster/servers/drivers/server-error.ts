import { hideLogin } from '../attached/attachment.ts';
import type { Endpoint } from '../../state/attachment.ts';
import { connectionEndings } from './unanswered.ts';

const socketFailure = /\bE(?:CONN(?:REFUSED|RESET|ABORTED)|PIPE|TIMEDOUT|(?:HOST|NET)UNREACH)\b/;
/** The ways in which Node.js and the client libraries say that the connection has ended. */
const ending =
  /^(?:aborted$|connection (?:terminated|lost)|client (?:was closed|has encountered a connection error)|th(?:e|is) operation was aborted)/i;

const longestText = 300;

/** The text of an error on one line and without the login. Null if it only says that no server was there to answer. */
export function quoteServerError(error: unknown, login?: Endpoint): string | null {
  if (!(error instanceof Error)) return String(error);
  const { message, code } = error as NodeJS.ErrnoException;
  if (socketFailure.test(`${code} ${message}`) || ending.test(message)) return null;
  if (Object.values<string>(connectionEndings).includes(message)) return null;
  const text = message || String(code);
  const line = (login === undefined ? text : hideLogin(text, login)).replaceAll(/[\s\p{Cc}]+/gu, ' ');
  return line.trim().slice(0, longestText).replace(/\.$/, '');
}
