import type { Outcome, RefusedCode } from '../../requests/request.ts';

export type Refusal = Extract<Outcome, { readonly type: 'refused' }>;

export function refusalOf(code: RefusedCode, detail: string): Refusal {
  return { type: 'refused', code, detail };
}
