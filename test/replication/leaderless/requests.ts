import type { Outcome } from '../../../src/replication/requests/request.ts';

export const put = (key: string, value: string) => ({ op: { kind: 'put', key, value } }) as const;
export const get = (key: string) => ({ op: { kind: 'get', key } }) as const;
export const del = (...keys: string[]) => ({ op: { kind: 'del', keys } }) as const;
/** The answer that shows these values. */
export const siblings = (...values: string[]) => ({ type: 'ok', result: { kind: 'siblings', values } });
/** The context that a client sends after this answer. */
export const contextIn = (outcome: Outcome) => ({ context: (outcome as { context: string }).context });
