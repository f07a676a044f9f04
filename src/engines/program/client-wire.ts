/** The JSON lines between replab's clients and the client port of a program's node. A line with the password precedes them. */
import type { KnownValues } from '../../cluster/client/engine-access.ts';
import type { Body } from '../../model/message-body.ts';

export type ClientLine = { readonly id: number } & (
  | { readonly body: Body; readonly as?: string | undefined }
  /** Asks for the values that replab knows of the node. The program gets no message. */
  | { readonly isLook: true }
);

export type PortLine = { readonly id: number } & PortAnswer;

export type PortAnswer =
  | { readonly body: Body }
  /** The program has crashed, or has answered wrongly. The clause begins with `it`. */
  | { readonly mistake: string }
  | { readonly known: KnownValues };
