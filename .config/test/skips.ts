/**
 * Decides whether a skipped test fails a run. If the download of MySQL fails, all of its tests are skipped, and the run
 * must not be green. It is green if the user has said REPLAB_TEST_MISSING=mysql.
 */
import type { Missing } from '../../test/support/missing.ts';

interface ExpectedSkip {
  /** Matches `FILE > NAME`. */
  readonly title: RegExp;
  /** The program that `.ci/run` does not install. Absent if the test does not apply on any machine. */
  readonly missing?: string;
}

/** These may be skipped on a machine that has all that `.ci/run` installs. Keep the list short. */
const expectedSkips: readonly ExpectedSkip[] = [
  // This test is for database servers with the setting `sync`.
  { title: /conformance\.test\.ts > on (replab|etcd) > an old leader that leads again/ },
  // The first needs a default PostgreSQL of 15 or newer, and the second one older than 16.
  { title: /postgres-logical\.test\.ts > .* > (a subscriber differs by an index|a mesh is refused if)/ },
  // Debian has no package of it.
  { title: /drivers\.test\.ts > .* > MySQL Connector\/J/, missing: 'mysql-connector-j' },
  // Its compiler is a large download for four tests.
  { title: /drivers\.test\.ts > .* > go-sql-driver/, missing: 'go-sql-driver' },
];

export interface Skip {
  /** `FILE > NAME`. */
  readonly title: string;
  /** What the file of the test lacks. */
  readonly missing: readonly Missing[];
}

/** The names in the value of REPLAB_TEST_MISSING, which commas or spaces separate. */
export function parseDeclared(value: string = ''): readonly string[] {
  return value.split(/[\s,]+/).filter((name) => name !== '');
}

/** A text for each cause of skips that neither the list nor the user's `declared` names excuse. */
export function findUnexcusedSkips(skips: readonly Skip[], declared: readonly string[]): readonly string[] {
  const titlesByCause = new Map<string, string[]>();
  for (const skip of skips) {
    const cause = describeUnexcused(skip, declared);
    if (cause !== null) titlesByCause.set(cause, [...(titlesByCause.get(cause) ?? []), skip.title]);
  }
  return [...titlesByCause].map(([cause, titles]) => `${cause}\nSkipped: ${abridge(titles)}`);
}

/** Null if the skip is excused. */
function describeUnexcused({ title, missing }: Skip, declared: readonly string[]): string | null {
  const expected = expectedSkips.find((row) => row.title.test(title));
  if (expected !== undefined && expected.missing === undefined) return null;
  if (missing.some(({ name }) => name === expected?.missing)) return null;

  // An expected program explains only its own tests, and not the others of its file.
  const causes = missing.filter(({ name }) => !expectedSkips.some((row) => row.missing === name));
  if (causes.length === 0) return 'A test was skipped, and .config/test/skips.ts does not expect that.';

  const undeclared = causes.find(({ name }) => !declared.includes(name));
  if (undeclared === undefined) return null;
  const { name, advice } = undeclared;
  return `${name} is missing (${advice}). To run without it, add ${name} to REPLAB_TEST_MISSING.`;
}

function abridge([first, ...others]: readonly string[]): string {
  return others.length === 0 ? first! : `${first}, and ${others.length} more`;
}
