import { blocksOf, type Lab } from '../lab.ts';

/** The name after `-c` or `--cluster` in a command line; null if there is none. */
export function findClusterName(words: readonly string[]): string | null {
  return words.find((_, i) => isClusterName(words, i)) ?? null;
}

/** The name that the first `up` of a lab gives its cluster. Only a lab with several clusters needs one. */
export function findFirstCluster(lab: Pick<Lab, 'sections'>): string | null {
  return findClusterName(blocksOf(lab)[0]?.commands[0]?.words ?? []);
}

export function renameCluster(words: readonly string[], from: string | null, to: string): readonly string[] {
  return words.map((word, i) => (word === from && isClusterName(words, i) ? to : word));
}

function isClusterName(words: readonly string[], i: number): boolean {
  return words[i - 1] === '-c' || words[i - 1] === '--cluster';
}
