export const divergedLog = "its log has diverged from the leader's";

export function describeOtherPages(leaders: number, own: number): string {
  return `the leader's wal log has pages of ${leaders} bytes, and this node stores pages of ${own} bytes`;
}

export function hasOtherPages(stopped: string): boolean {
  return / this node stores pages of \d+ bytes$/.test(stopped);
}
