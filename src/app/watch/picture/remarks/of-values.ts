import { identifyCopy, listHomeCopies } from '../../observe/observation.ts';
import { listStoreDocuments } from '../store-boxes.ts';
import { findAuthor, type PictureStory, type StoryKey } from '../story.ts';
import { showText } from '../words.ts';
import { nameNodes, nameSeenKey, nameSeenWrite, quoteSeen, type Remark } from './phrases.ts';

export function tellDivergence(story: PictureStory): Remark | null {
  if (story.snapshot.divergence.state !== 'diverged') return null;
  const difference = tellDifference(story, story.keys, 'The nodes have diverged, and differ');
  return difference && { ...difference, level: 'bad' };
}

export function tellDifference(
  story: PictureStory,
  keys: readonly StoryKey[],
  head = 'The nodes differ',
): Remark | null {
  const key = keys.find(({ odd }) => odd.length > 0);
  if (key === undefined) return null;
  const groups = [...Map.groupBy(listHomeCopies(key), ([, copy]) => identifyCopy(copy)).values()];
  const shown = groups.slice(0, 3).map((group) => {
    const { values } = group[0]![1];
    const author = findAuthor(story, key.key, values);
    const value = author === undefined ? quoteSeen(values, story) : nameSeenWrite(author, story);
    const held = group.every(([, { state }]) => state === 'deleted') ? 'deleted it' : value;
    return {
      author,
      clause: `${nameNodes(group.map(([id]) => id))} ${group.length === 1 ? 'has' : 'have'} ${held}`,
    };
  });
  const clauses = shown.map(({ clause }) => clause).join(groups.length === 2 ? ', but ' : '; ');
  const about = shown.flatMap(({ author }) => author ?? []);
  const isOneOfSeveral = keys.filter(({ odd }) => odd.length > 0).length > 1;
  const name = key.description === undefined ? nameSeenKey(key, story) : showText(key.description, 48, story);
  const text = `${head}${isOneOfSeveral ? ', for example' : ''} in ${name}: ${clauses}.`;
  return { level: 'caution', text, about, key: key.key };
}

export function tellSiblings(story: PictureStory): Remark | null {
  const key = story.keys.find(({ reason }) => reason !== 'found');
  const { values = [] } = (key && listHomeCopies(key)[0]?.[1]) ?? {};
  if (key === undefined || values.length < 2) return null;
  const winner = !story.kind.rules.keepsRevisions
    ? ''
    : `; ${quoteSeen(values.slice(-1), story)} wins by its revision`;
  const text = `Siblings: ${nameSeenKey(key, story)} has ${quoteSeen(values, story)}, written without knowledge of each other${winner}.`;
  return {
    level: 'caution',
    text,
    about: values.flatMap((one) => findAuthor(story, key.key, [one]) ?? []),
    key: key.key,
  };
}

export function tellStores(story: PictureStory): Remark | null {
  const { changedStores: stores } = story;
  const readAll = (name: string): readonly (readonly string[])[] =>
    stores.map(({ documents }) => [documents.get(name) ?? []].flat());
  const key = listStoreDocuments(story).find((name) => new Set(readAll(name).map(String)).size > 1);
  if (key === undefined || stores.length !== 2) return null;
  const [first, second] = readAll(key).map(
    (values, i) => `${showText(stores[i]!.name, 20, story)} has ${quoteSeen(values, story)}`,
  );
  return {
    level: 'bad',
    text: `The stores differ in ${nameSeenKey({ key }, story)}: ${first}, but ${second}.`,
    key,
  };
}
