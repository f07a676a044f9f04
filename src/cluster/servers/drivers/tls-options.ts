import { isIP } from 'node:net';
import { createSecureContext, getCACertificates, type ConnectionOptions, type SecureContext } from 'node:tls';
import type { TlsSettings } from '../../state/attachment.ts';

/** A context parses all certificates of the system, which is too slow for each connection. */
const contexts = new Map<string, SecureContext>();

/** The options of `tls.connect`. They name the server, because the connection may lead to a link on 127.0.0.1. */
export function buildTlsOptions(tls: TlsSettings): ConnectionOptions {
  const { name, verifies, cert, key, minVersion, maxVersion } = tls;
  const secureContext = contexts.getOrInsertComputed(JSON.stringify(tls), () => {
    const ca =
      tls.ca ?? (verifies ? [...new Set([...getCACertificates(), ...getCACertificates('system')])] : []);
    // Node.js reads only the first certificate revocation list of a PEM text, so the text is split.
    const crl = tls.crl?.match(/-----BEGIN X509 CRL-----[^-]+-----END X509 CRL-----/g) ?? tls.crl;
    return createSecureContext({ ca, crl, cert, key, minVersion, maxVersion });
  });
  return {
    secureContext,
    host: name,
    rejectUnauthorized: verifies,
    ...(isIP(name) === 0 && { servername: name }),
    ...(tls.takesAnyName === true && { checkServerIdentity: () => undefined }),
  };
}
