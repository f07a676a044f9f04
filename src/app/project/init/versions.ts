/** The version of an image may not start here. replab.yaml is shared, so it keeps a version that everybody can download. */
import { chooseInstallation } from '../../../cluster/installations/find.ts';
import { listInstallFacts } from '../../../cluster/installations/require-engine.ts';
import type { Installation } from '../../../cluster/servers/kind.ts';
import { readChoice } from '../../../cluster/servers/server-choice.ts';
import type { Project } from './project.ts';
import type { Store } from './stores.ts';

export interface CheckedVersion {
  /** The value for replab.yaml. */
  readonly word: string;
  /** What `engines install` has to download first; null if nothing. */
  readonly download: string | null;
}

export async function checkVersion(project: Project, store: Store): Promise<CheckedVersion> {
  const { word, engine } = store;
  const choice = readChoice(word);
  const dropVersion = (why: string): Promise<CheckedVersion> => {
    project.warn(`The project's ${word} ${why}, so replab.yaml takes any installed version.`);
    return checkVersion(project, { ...store, word: choice.product });
  };

  // A tag such as `8.0` stands for the newest release of that series.
  const newest = { version: `${choice.version}.999` } as Installation;
  const misfit = choice.version && Object.values(engine.modes)[0]!.findMisfit?.(newest, {});
  if (misfit) return await dropVersion('is too old for replab');

  if ((await chooseInstallation(engine.database!, process.env, choice)) !== null)
    return { word, download: null };
  const { download } = listInstallFacts(engine.database!, choice, process.env);
  if (download === null && choice.version !== null) return await dropVersion('is not installed');
  const advice = download === null ? 'Install it' : `Run \`replab engines install ${download}\``;
  project.warn(
    `${word} is not installed. ${advice}${choice.version === null ? '' : `, or remove @${choice.version} from replab.yaml`}.`,
  );
  return { word, download };
}
