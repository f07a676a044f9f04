import { isClientEndpoint, type LinkEndpoint } from '../model/link-endpoint.ts';
import type { Flow, FlowCount } from './fault.ts';

/** The endpoint whose bytes the flow carries. */
export function senderOf(flow: Flow): LinkEndpoint {
  return flow.direction === 'forward' ? flow.from : flow.to;
}

/** The endpoint that the flow's bytes go to. */
export function receiverOf(flow: Flow): LinkEndpoint {
  return flow.direction === 'forward' ? flow.to : flow.from;
}

/** False for the back flow between built-in nodes, which carries only TCP's own answers. */
function carriesMessages(flow: Flow): boolean {
  return flow.direction === 'forward' || flow.isStream === true || isClientEndpoint(flow.from);
}

/**
 * The verdict on a flow that a fault cuts. A reset ends the whole connection, so it acts only on flows with messages: a
 * one-way cut between nodes then affects one direction only.
 */
export function cutting(flow: Flow, reset: boolean): 'hold' | 'reset' | 'pass' {
  if (!reset) return 'hold';
  return carriesMessages(flow) ? 'reset' : 'pass';
}

/** Only a fault that resets has a special count. Held bytes are counted for every fault. */
export function cutCounts({ reset }: { readonly reset?: true }): readonly FlowCount[] {
  return reset === true ? ['reset'] : [];
}
