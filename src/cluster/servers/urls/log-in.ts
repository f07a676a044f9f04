/**
 * Logs in to a server that the user has named by a URL, and explains a failure. For example, a server hangs up on a connection
 * without TLS. The error message then gets the addition "(the server may need TLS, or another scheme in the URL)".
 */
import type { Endpoint } from '../../state/attachment.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import { hideLogin } from '../attached/attachment.ts';
import type { UrlServer } from './url-parts.ts';
import { connectionEndings } from '../drivers/unanswered.ts';

/** If the URL's first login fails, tries the fallbacks that match its error. If none works, throws that first error. */
export async function logInAt<T>(server: UrlServer, open: (endpoint: Endpoint) => Promise<T>): Promise<T> {
  try {
    return await open(server.endpoint);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    for (const { after, endpoint } of server.fallbacks) {
      if (!after.test(`${code} ${message}`)) continue;
      const [tried] = await Promise.allSettled([open(endpoint)]);
      if (tried.status === 'fulfilled') return tried.value;
      // The login has worked, and replab refuses the server.
      if (tried.reason instanceof ReplabError) throw tried.reason;
    }
    throw error;
  }
}

/** The error message of the server or the system, without the login, and with what replab knows about the cause. */
export function describeServerError(error: unknown, { endpoint, hint }: UrlServer): string {
  // OpenSSL wraps its reason in codes and a source file. An error for a host with several addresses has only a code.
  const { code, message } = error as NodeJS.ErrnoException;
  const reason = /:SSL routines:\w*:([^:]+)/.exec(message)?.[1] ?? (message || String(code));
  const text = hideLogin(reason, endpoint).replace(/[.:\s]+$/, '');
  if (/self.signed certificate|unable to (?:verify the first|get local issuer)/.test(text))
    return `${text.split(';')[0]} (name the certificate of its authority with sslrootcert=FILE in the URL)`;
  const cause = /password|auth|user name/i.test(text) ? hint : guessCause(text, endpoint);
  return cause === undefined ? text : `${text} (${cause})`;
}

function guessCause(text: string, { tls }: Endpoint): string | undefined {
  if (text.endsWith('no encryption') && tls === undefined) return 'sslmode=disable forbids TLS';
  const hasHungUp = [connectionEndings.byServer, connectionEndings.byNode].some((end) => text.includes(end));
  if (!hasHungUp && !/ECONNRESET|hang up|Parse Error|alert.*certificate/.test(text)) return undefined;
  if (tls === undefined) return 'the server may need TLS, or another scheme in the URL';
  return tls.cert === undefined
    ? 'the server may need a client certificate: see sslcert and sslkey'
    : undefined;
}
