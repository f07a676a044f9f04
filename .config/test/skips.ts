/**
 * Decides whether a skipped test fails a run. If the download of MySQL fails, all of its tests are skipped, and the run
 * must not be green. It is green if the user has said REPLAB_TEST_MISSING=mysql.
 */
import type { Missing } from '../../test/support/missing.ts';

interface ExpectedSkip {
  /** Matches `FILE > NAME`. */
  readonly title: RegExp;
  /** The program that `.ci/run` does not install. If absent, the test may be skipped for any reason. */
  readonly missing?: string;
}

/** These may be skipped on a machine that has all that `.ci/run` installs. Keep the list short. */
const expectedSkips: readonly ExpectedSkip[] = [
  // This test is for database servers with the setting `sync`.
  { title: /conformance\.test\.ts > on (replab|etcd) > an old leader that leads again/ },
  // These tests are for the drivers of database servers.
  { title: /conformance\.test\.ts > on replab > (a put and a get take one round trip|a slow login goes on)/ },
  // It needs root, and would stop .ci/run after `npm test` for all other users.
  { title: /chunks\.test\.ts > .*ignores the file of another user/ },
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

/** The failures for the skips that neither the list nor the user's `declared` names excuse. */
export function findUnexcusedSkips(skips: readonly Skip[], declared: readonly string[]): readonly string[] {
  const unexplained: string[] = [];
  const adviceByName = new Map<string, string>();
  for (const skip of skips.filter((one) => !isExpected(one))) {
    // An expected program explains only its own tests, and not the others of its file.
    const causes = skip.missing.filter(({ name }) => !expectedSkips.some((row) => row.missing === name));
    if (causes.length === 0) unexplained.push(skip.title);
    for (const { name, advice } of causes) if (!declared.includes(name)) adviceByName.set(name, advice);
  }

  const failures = unexplained.map(
    (title) =>
      `${title}\nThis test was skipped without a cause. Ask for what it needs with \`has\` of test/support/missing.ts, or list it in .config/test/skips.ts.`,
  );
  if (adviceByName.size > 0) failures.push(describeMissing(adviceByName, declared));
  return failures;
}

function isExpected({ title, missing }: Skip): boolean {
  const row = expectedSkips.find((expected) => expected.title.test(title));
  if (row === undefined) return false;
  return row.missing === undefined || missing.some(({ name }) => name === row.missing);
}

/** Names all of them at once, because each new try costs a whole run. */
function describeMissing(adviceByName: ReadonlyMap<string, string>, declared: readonly string[]): string {
  return [
    'Tests were skipped, because these are missing:',
    ...[...adviceByName].map(([name, advice]) => `  ${name} (${advice})`),
    'To run without them:',
    `  export REPLAB_TEST_MISSING=${[...declared, ...adviceByName.keys()].join(',')}`,
  ].join('\n');
}
