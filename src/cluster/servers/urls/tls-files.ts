import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { TlsSettings } from '../../state/attachment.ts';
import { readSettingFile, type Setting } from './setting.ts';
import { UrlError } from './url-parts.ts';

type Files = Partial<Record<'ca' | 'crl' | 'cert' | 'key' | 'passphrase', Setting | undefined>>;

/** An endpoint has the contents of the files, so that the supervisor and later commands need neither paths nor variables. */
export function readTlsFiles({ ca, crl, cert, key, passphrase }: Files): Partial<TlsSettings> {
  return {
    ...(ca && { ca: readPem(ca, 'CERTIFICATE') }),
    ...(crl && { crl: readPem(crl, 'X509 CRL') }),
    ...(cert && readIdentity(cert, key ?? cert, passphrase?.value ?? '')),
  };
}

function readIdentity(certFile: Setting, keyFile: Setting, passphrase: string): Partial<TlsSettings> {
  const [cert, text] = [readPem(certFile, 'CERTIFICATE'), readPem(keyFile, 'PRIVATE KEY')];
  let why = 'it does not belong to the certificate';
  try {
    const key = createPrivateKey({ key: text, passphrase });
    if (new X509Certificate(cert).checkPrivateKey(key))
      return { cert, key: key.export({ type: 'pkcs8', format: 'pem' }) };
  } catch (error) {
    why = text.includes('ENCRYPTED') ? 'sslpassword is missing or wrong' : (error as Error).message;
  }
  throw new UrlError(`needs the key in ${keyFile.value} (${keyFile.from}), but ${why}`);
}

function readPem(file: Setting, label: string): string {
  const text = readSettingFile(file);
  if (text.includes(`${label}-----`)) return text;
  throw new UrlError(`needs ${file.value} (${file.from}), but that file has no ${label} in PEM format`);
}
