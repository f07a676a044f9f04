/** Why a follower needs a full copy of its leader's data, as a clause about the follower. Events give it as `why`. */
export const copyReasons = {
  empty: 'it has no data',
  logGone: 'its part of the log is gone',
  forked: 'it cannot undo the entries that the leader lacks',
  unrelated: 'its log is unrelated to that of the leader',
} as const;

export type CopyReason = keyof typeof copyReasons;
