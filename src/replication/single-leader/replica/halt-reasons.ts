export const divergedLog = "its log has diverged from the leader's";

export function describeOtherPages(leaders: number, own: number): string {
  return `the leader's wal log has pages of ${leaders} bytes, and this node stores pages of ${own} bytes`;
}
