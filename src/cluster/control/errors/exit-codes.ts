/**
 * The exit codes of `replab`, for scripts and labs. Node exits with 1 after an uncaught error, which would look like a
 * violated property. So every error that is not in the error table becomes `internal`.
 */
export const exitCodes = {
  ok: 0,
  /** A property was violated, an expectation was false, a lab failed. */
  violated: 1,
  inconclusive: 2,
  usage: 3,
  /** No such cluster, node or fault, or a selector that resolves to nothing. */
  notFound: 4,
  /** A wait or a control request took too long. */
  timeout: 5,
  leftovers: 6,
  /** The command needs another program, which is missing. */
  notInstalled: 7,
  /** The operation certainly did not happen. */
  refused: 8,
  /** The operation may have happened, or may still happen. */
  unknown: 9,
  /** A student's answer to a question or a task is wrong or missing. */
  wrongAnswer: 10,
  internal: 70,
  interrupted: 130,
  terminated: 143,
} as const satisfies Record<string, number>;

export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes];

/** The name of an exit code in JSON output: `not-found` for 4. */
export type OutcomeName = (typeof outcomes)[keyof typeof outcomes];

const outcomes = {
  ok: 'ok',
  violated: 'violated',
  inconclusive: 'inconclusive',
  usage: 'usage',
  notFound: 'not-found',
  timeout: 'timeout',
  leftovers: 'leftovers',
  notInstalled: 'not-installed',
  refused: 'refused',
  unknown: 'unknown',
  wrongAnswer: 'wrong-answer',
  internal: 'internal',
  interrupted: 'interrupted',
  terminated: 'terminated',
} as const satisfies Readonly<Record<keyof typeof exitCodes, string>>;

export const outcomeNames: readonly OutcomeName[] = Object.values(outcomes);

export function outcomeOf(exit: ExitCode): OutcomeName {
  const [name] = Object.entries(exitCodes).find(([, code]) => code === exit)!;
  return outcomes[name as keyof typeof exitCodes];
}
