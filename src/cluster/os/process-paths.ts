import { basename } from 'node:path';
import { hasProc, listPids, readProcLink } from './proc.ts';
import { readTool } from './system-tools.ts';

interface ProcessPath {
  readonly pid: number;
  readonly path: string;
}

/** The program files of all processes. The list is empty if the system does not answer. */
export async function listExecutables(): Promise<readonly ProcessPath[]> {
  if (hasProc()) return listPids().map((pid) => ({ pid, path: readProcLink(pid, 'exe') }));
  const paths = await readLsof(['-d', 'txt']);
  if (paths.length > 0) return paths;
  // `ps` is only the second choice, because a process can change its command line.
  const lines = (await readTool('ps', ['-A', '-ww', '-o', 'pid=,command='])).matchAll(
    /^ *(\d+) +(.+?)(?: [-/].*)?$/gm,
  );
  return Array.from(lines, ([, pid, path]) => ({ pid: Number(pid), path: path! }));
}

/** The processes of a program that have this working directory. */
export async function listPidsIn(dir: string, program: string): Promise<readonly number[]> {
  if (hasProc())
    return listPids().filter(
      (pid) => readProcLink(pid, 'cwd') === dir && basename(readProcLink(pid, 'exe')) === program,
    );
  const paths = await readLsof(['-a', '-d', 'cwd', '-c', `/^${program}$/`]);
  return paths.filter(({ path }) => path === dir).map(({ pid }) => pid);
}

/** The output has a line `pPID`, and then a line `nPATH` for each file, with `\xNN` for each byte beyond ASCII. */
async function readLsof(selection: readonly string[]): Promise<readonly ProcessPath[]> {
  const decode = (bytes: string): string => Buffer.from(bytes.replaceAll('\\x', ''), 'hex').toString();
  let pid = 0;
  return (await readTool('lsof', ['-nP', '-Fpn', ...selection])).split('\n').flatMap((line) => {
    if (line.startsWith('p')) pid = Number(line.slice(1));
    return line.startsWith('n') ? { pid, path: line.slice(1).replaceAll(/(?:\\x[\da-f]{2})+/g, decode) } : [];
  });
}
