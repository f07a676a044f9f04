/**
 * The first verdict should need no download, and conda-forge may lack the version of an image. So `engine` names that version
 * only if it is installed. Otherwise any version will do, and the project's own becomes a comment.
 */
import { chooseInstallation } from '../../../cluster/installations/find.ts';
import { listInstallFacts } from '../../../cluster/installations/require-engine.ts';
import type { Installation } from '../../../cluster/servers/kind.ts';
import { readChoice } from '../../../cluster/servers/server-choice.ts';
import type { Finding, Project } from './project.ts';
import type { Store } from './stores.ts';

const notInstalled = 'that version is not installed: see `replab help databases`';

export interface CheckedVersion {
  readonly findings: readonly Finding[];
  /** What `engines install` has to download first; null if nothing. */
  readonly download: string | null;
}

export async function checkVersion(
  project: Project,
  key: 'engine' | 'with',
  store: Store,
): Promise<CheckedVersion> {
  const { word, engine, source } = store;
  const choice = readChoice(word);
  const isInstalled = async (version: string | null): Promise<boolean> =>
    (await chooseInstallation(engine.database!, process.env, { ...choice, version })) !== null;

  const findings: Finding[] = [{ key, value: choice.product, source }];
  if (choice.version !== null) {
    // A tag such as `8.0` stands for the newest release of that series.
    const newest = { version: `${choice.version}.999` } as Installation;
    const isTooOld = Boolean(Object.values(engine.modes)[0]!.findMisfit?.(newest, {}));
    if (!isTooOld && (await isInstalled(choice.version)))
      return { findings: [{ key, value: word, source }], download: null };
    findings.push({
      key,
      value: word,
      source,
      doubt: isTooOld ? 'that version is too old for replab' : notInstalled,
    });
  }
  if (await isInstalled(null)) return { findings, download: null };

  // With REPLAB_ENGINE_PATH, replab would not look at a download.
  const { download, onlyIn } = listInstallFacts(engine.database!, { ...choice, version: null }, process.env);
  const usable = onlyIn === null ? download : null;
  const advice =
    usable === null
      ? '`replab help databases` says where replab looks for it'
      : `Run \`replab engines install ${usable}\``;
  project.warn(`${choice.product} is not installed. ${advice}.`);
  return { findings, download: usable };
}
