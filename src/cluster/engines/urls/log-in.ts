import type { Endpoint } from '../../control/attachment.ts';
import { ReplabError } from '../../control/errors.ts';
import { hideLogin } from '../attached/attachment.ts';
import type { UrlServer } from './url-parts.ts';

/** Tries the readings of a URL in order. If none works, it throws the error of the first one. */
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

/** The words of the server or the system, without the login, and with what replab knows about the cause. */
export function describeServerError(error: unknown, { endpoint, hint }: UrlServer): string {
  // The message of OpenSSL has its source file too. That of a name with several addresses is empty.
  const { code, message, reason } = error as NodeJS.ErrnoException & { readonly reason?: string };
  const words = hideLogin(reason ?? (message || String(code)), endpoint)
    .trim()
    .replace(/\.$/, '');
  if (/SELF_SIGNED|UNABLE_TO_(?:VERIFY|GET_ISSUER)/.test(code ?? ''))
    return `${words.split(';')[0]} (name the certificate of its authority with sslrootcert=FILE in the URL)`;
  if (hint !== undefined && /password|auth|Parse Error|hang up/i.test(words)) return `${words} (${hint})`;
  const isCutOff = /ECONNRESET|closed the connection|hang up/.test(words);
  return isCutOff && endpoint.tls === undefined
    ? `${words} (the URL has no TLS, and the server may need it)`
    : words;
}
