import { replicationModes } from '../../src/replication/modes.ts';

const modeNames: readonly string[] = replicationModes.map(({ name }) => name);
export const modeFolder = new RegExp(`/(?:${modeNames.join('|')})/`);

/**
 * Names, types and one-word strings of a file that are about leaders, such as the code of an error, and its imports from the
 * folder of a mode. Comments, sentences and strings that are the name of a mode do not count: the help of `up` speaks of
 * every mode.
 */
export function leaderWordsIn(text: string): string[] {
  const imports = /\b(?:from |import\()'([^']*)'/g;
  const code = text
    .replaceAll(/\/\*[\s\S]*?\*\//g, '')
    .replaceAll(/^\s*\/\/.*$/gm, '')
    .replaceAll(/`(?:[^`\\]|\\.)*`/g, (template) =>
      // Templates keep what stands between their braces.
      [...template.matchAll(/\$\{([^}]*)\}/g)].map(([, value]) => value).join(' '),
    );
  const ofModes = [...code.matchAll(imports)].flatMap(([, path]) => (modeFolder.test(path!) ? [path!] : []));
  const names = code
    .replaceAll(imports, '')
    .replaceAll(/(['"])((?:(?!\1)[^\\\n]|\\.)*)\1/g, (_, _quote, words: string) =>
      words.includes(' ') || modeNames.includes(words) ? '' : ` ${words} `,
    );
  return [...ofModes, ...(names.match(/(?<![a-z])(?:leader|follower)\w*|\w*(?:Leader|Follower)\w*/g) ?? [])];
}

/** True if the code of a file, or a sentence that it prints, is about leaders. Comments and help do not count. */
export function mentionsLeaders(text: string): boolean {
  const code = text
    .replaceAll(/\/\*[\s\S]*?\*\/|^\s*\/\/.*$/gm, '')
    .replaceAll(/^( *)(?:summary|notes|args|options|examples|does):.*(?:\n\1[ \]}].*)*/gm, '');
  return /leader(?!less)|follower/i.test(code);
}
