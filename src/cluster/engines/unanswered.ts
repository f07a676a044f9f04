/**
 * The reason why there is no answer. After `unreachable` and `late` it is certain that the node did not get the
 * request.
 */
export type Unanswered =
  | { readonly type: 'unreachable'; readonly detail: string }
  /** No time was left to send the request. */
  | { readonly type: 'late' }
  | { readonly type: 'silent' }
  | { readonly type: 'lost'; readonly detail: string };
