import type { ExecaMethod } from 'execa';

const defaults = {
  // execa refuses to work in a directory that has been deleted.
  cwd: '/',
  // Its handlers of signals would compete with those of the supervisor and of the commands.
  cleanup: false,
  stripFinalNewline: false,
  maxBuffer: Number.POSITIVE_INFINITY,
} as const;

/** Loads execa, for a program whose result the caller waits for. That takes about 30 ms, and most commands run no program. */
export async function loadExeca(): Promise<ExecaMethod<typeof defaults>> {
  const { execa } = await import('execa');
  return execa(defaults);
}
