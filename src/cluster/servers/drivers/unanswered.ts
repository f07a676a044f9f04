/**
 * Why a request has no reply. After `unreachable` and `late`, the node has certainly not got it. After `silent` (a
 * timeout) and `lost` (the connection has ended), it may have run. `serverError` is a real server's error message.
 */
export type Unanswered =
  | { readonly type: 'unreachable'; readonly detail: string; readonly serverError?: string }
  /** No time was left to send the request. */
  | { readonly type: 'late' }
  | { readonly type: 'silent' }
  | { readonly type: 'lost'; readonly detail: string; readonly serverError?: string };

/** The error messages of replab's own clients for a connection that has ended. None is an error of the server. */
export const connectionEndings = {
  byServer: 'the server closed the connection',
  byNode: 'the node closed the connection',
  byClient: 'the connection was closed',
  byRespClient: 'closed',
  earlier: 'the connection has ended',
  lateLogin: 'the server did not answer in time',
  lateReply: 'no answer in time',
} as const;
