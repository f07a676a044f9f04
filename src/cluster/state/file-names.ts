/** Files that users name: sessions, saved results, saved disks and the documents of a sink. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

/** The result has no dot and no slash. `Bob` becomes `+bob`, because macOS ignores the case of letters in file names. */
export function encodeFileName(name: string): string {
  return name.replaceAll(/[^a-z0-9_,@-]/gu, (sign) =>
    /[A-Z]/.test(sign)
      ? `+${sign.toLowerCase()}`
      : Buffer.from(sign).toString('hex').replaceAll(/../g, '%$&'),
  );
}

export function decodeFileName(file: string): string {
  return file
    .replaceAll(/\+([a-z])/g, (_, letter: string) => letter.toUpperCase())
    .replaceAll(/(?:%[\da-f]{2})+/g, (bytes) => Buffer.from(bytes.replaceAll('%', ''), 'hex').toString());
}

/** The path of the file for `name` in `dir`. Version 0.1.0 did not encode names, and its files stay in use. */
export function namedFile(dir: string, name: string, extension = ''): string {
  const [plain, encoded] = [name + extension, encodeFileName(name) + extension];
  // Look for the old name in a listing, because a file system that ignores case would also find `bob` for `Bob`.
  const isPlain = plain === encoded || (decodeFileName(name) === name && listOrEmpty(dir).includes(plain));
  return join(dir, isPlain ? plain : encoded);
}

/** The names that have a file with this extension in `dir`. */
export function namesOfFiles(dir: string, extension = ''): readonly string[] {
  return listOrEmpty(dir)
    .filter((file) => file.endsWith(extension))
    .map((file) => decodeFileName(file.slice(0, file.length - extension.length)))
    .toSorted();
}

function listOrEmpty(dir: string): readonly string[] {
  try {
    return readdirSync(dir);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ENOTDIR') return [];
    throw error;
  }
}
