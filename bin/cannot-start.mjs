// Errors from before dist/ is loaded. They have the form of all other errors of replab.

/** Replab lacks its build or its runtime. */
export class CannotStart extends Error {
  /** @param {{ code: 'not-built' | 'no-runtime', what: string, why: string, fix: string }} told */
  constructor(told) {
    super(told.what);
    this.told = told;
  }

  /** Prints the error, and sets the exit code for a missing program. @param {readonly string[]} args */
  report(args) {
    const { code, what, why, fix } = this.told;
    const exit = 7;
    const options = args.includes('--') ? args.slice(0, args.indexOf('--')) : args;
    if (options.includes('--json')) {
      const error = { code, definite: true, what, why, fix, facts: {} };
      const document = { schema: 'replab.error/1', error, exit, outcome: 'not-installed' };
      process.stdout.write(`${JSON.stringify(document)}\n`);
    } else {
      process.stderr.write(`replab: ${what}\n  why: ${why}\n  fix: ${fix}\n`);
    }
    process.exitCode = exit;
  }
}
