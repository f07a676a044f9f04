import type { ErrorCode } from '../../../src/cluster/control/errors/error-table.ts';
import { exitCodes } from '../../../src/cluster/control/errors/exit-codes.ts';
import type { Said } from '../here.ts';
import { shell, type Shell } from '../replab.ts';
import { wordsOf } from './ways-out.ts';

export interface SaidWithCode extends Said {
  /** The code of the error that the command ended with; null without one. */
  readonly code: ErrorCode | null;
}

/** A shell that accepts command lines as one text. */
export interface User {
  readonly shell: Shell;
  /** `replab` is left out. Aborting `ended` with `interrupted` or `terminated` is a signal to it. */
  say(line: string, ended?: AbortSignal): Promise<SaidWithCode>;
  /** As `say`, and throws unless it exits 0. */
  ok(line: string): Promise<string>;
}

export function newUser(): User {
  const own = shell();
  return {
    shell: own,
    async say(line, ended) {
      const said = await own.say(wordsOf(line), ended === undefined ? {} : { ended });
      const { error } = (said.document ?? {}) as { readonly error?: { readonly code: ErrorCode } };
      return { ...said, code: error?.code ?? (said.exit === exitCodes.usage ? 'usage' : null) };
    },
    ok: (line) => own.ok(...wordsOf(line)),
  };
}
