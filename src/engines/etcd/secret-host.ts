/**
 * replab runs etcd without a login, because a login is an entry in the Raft log: a node without a majority could serve no
 * new client. Instead, the HTTP gateway accepts only this name in the `Host` header. That keeps out web pages, which can
 * post to localhost but do not know the password. Other users of the machine can still read and write over gRPC.
 */
export function nameSecretHost(password: string): string {
  return `${password}.localhost`;
}
