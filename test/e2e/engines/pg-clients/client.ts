export interface SendingWay {
  readonly protocol: 'simple' | 'extended';
  readonly style: 'autocommit' | 'transaction' | 'pipeline';
}

/**
 * Opens a connection, and commits each statement by itself. An outcome is `ok` with the tag and the rows, `error` with the code
 * and the message, or `broken`, which is the last.
 */
export type SendStatements = (url: string, way: SendingWay, texts: readonly string[]) => Promise<string[]>;
