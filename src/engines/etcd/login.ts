/**
 * How replab logs in to the etcd servers that it has started. etcd's own login needs a majority, but `status` and
 * serializable reads must work at an isolated member too. So the servers take JSON Web Tokens (JWT) whose key is the
 * cluster's password, and replab signs its token itself.
 */
import { createHmac } from 'node:crypto';

/** The name of the user with all rights, and of its role. */
export const rootUser = 'root';

/** The file with the key of the tokens, in the working directory of a server. */
export const tokenKeyFile = 'token.key';

/** Each change of a user or a role raises etcd's auth revision. This is its value after `enableEtcdLogin`. */
export const firstAuthRevision = 4;

/** etcd takes a token only while `revision` is its auth revision. */
export function signRootToken(password: string, revision: number): string {
  const parts = [
    { alg: 'HS256', typ: 'JWT' },
    { username: rootUser, revision },
  ];
  const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  return `${signed}.${createHmac('sha256', password).update(signed).digest('base64url')}`;
}

/**
 * The only value of the `Host` header that the HTTP gateway accepts. etcd takes some calls without a login, such as a
 * compaction, and a web page could post those to localhost.
 */
export function nameSecretHost(password: string): string {
  return `${password}.localhost`;
}
