/**
 * The reason why there is no answer. After `unreachable` and `late` it is certain that the node did not get the
 * request. `serverError`: the words with which a real server has refused or ended the connection.
 */
export type Unanswered =
  | { readonly type: 'unreachable'; readonly detail: string; readonly serverError?: string }
  /** No time was left to send the request. */
  | { readonly type: 'late' }
  | { readonly type: 'silent' }
  | { readonly type: 'lost'; readonly detail: string; readonly serverError?: string };

/** The reasons with which replab's clients end a connection. An error with one of them means silence, and no refusal. */
export const connectionEndings = {
  byServer: 'the server closed the connection',
  byNode: 'the node closed the connection',
  byClient: 'the connection was closed',
  byRespClient: 'closed',
  earlier: 'the connection has ended',
  lateLogin: 'the server did not answer in time',
  lateReply: 'no answer in time',
} as const;
