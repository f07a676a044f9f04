/**
 * Translates between replab's keys and values, and the documents of CouchDB:
 *
 *     the key x with the value 1    { _id: 'x', value: '1' } in the cluster's default database
 *     the key _db/shop/o1           the document o1 of the database shop
 *     the key _db/shop              the entry of the database shop in the catalog
 */
import type { NodeId } from '../../replication/node-id.ts';
import type { Revision } from '../../replication/causality/revisions.ts';

type Attachments = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

export interface CouchDocument {
  readonly _id: string;
  readonly _rev: string;
  readonly _deleted?: true;
  readonly _conflicts?: readonly string[];
  /** The hashes of the revision and its ancestors, the newest first. `start` is the depth of the first. */
  readonly _revisions?: { readonly start: number; readonly ids: readonly string[] };
  readonly _attachments?: Attachments;
  readonly [field: string]: unknown;
}

export interface DocumentLocation {
  readonly database: string;
  readonly id: string;
}

/** The database in which each node keeps a document for each database of the cluster. */
export const catalogDatabase = '_dbs';

/** No document of a user can have an id that begins like this, so such keys are free to name those of other databases. */
const otherDatabases = '_db/';

/** The last part of the path of a document. CouchDB redirects a request for a design document whose slash is encoded. */
export function locateDocument(id: string): string {
  return `/${encodeURIComponent(id).replace(/^_design%2F/, '_design/')}`;
}

export function nameErlangNode(node: NodeId): string {
  return `${node}@127.0.0.1`;
}

export function parseErlangNode(name: string): NodeId {
  return name.split('@')[0]!;
}

export function nameKey(defaultDatabase: string, { database, id }: DocumentLocation): string {
  if (database === defaultDatabase) return id;
  const escape = (name: string): string => name.replaceAll('/', '%2F');
  return otherDatabases + (database === catalogDatabase ? escape(id) : `${escape(database)}/${id}`);
}

export function placeKey(defaultDatabase: string, key: string): DocumentLocation {
  if (!key.startsWith(otherDatabases)) return { database: defaultDatabase, id: key };
  const [first = '', ...rest] = key.slice(otherDatabases.length).split('/');
  const name = first.replaceAll('%2F', '/');
  return rest.length === 0 ? { database: catalogDatabase, id: name } : { database: name, id: rest.join('/') };
}

/** A document of replab has one field, `value`. Any other shows as its JSON. `replaces` lists the revision's ancestors. */
export function readRevision(document: CouchDocument): Revision {
  const { _id, _rev: id, _deleted: isDeleted, _conflicts, _revisions: history, ...fields } = document;
  const replaces = history?.ids.slice(1).map((hash, i) => `${history.start - 1 - i}-${hash}`) ?? [];
  if (isDeleted) return { id, value: null, replaces };
  const text = Object.keys(fields).length === 1 ? fields['value'] : undefined;
  if (typeof text === 'string') return { id, value: text, replaces };
  const attachments = fields._attachments && omitUploadDepths(fields._attachments);
  return { id, value: JSON.stringify({ ...fields, _attachments: attachments }), replaces };
}

/** An edit that keeps an attachment and one that uploads it again get the same revision, but another `revpos`. */
function omitUploadDepths(attachments: Attachments): Attachments {
  return Object.fromEntries(
    Object.entries(attachments).map(([name, stub]) => [name, { ...stub, revpos: undefined }]),
  );
}
