import type { CallFault, CallLabel, CallPlace } from '../../../core/faults/aim.ts';
import type { Link } from '../../../core/faults/fault.ts';
import { requestName } from '../../../core/protocols/naming-registry.ts';
import { MILLISECOND } from '../../../core/world/nanos.ts';
import type { Simulation } from '../simulation.ts';
import type { Call } from '../traffic.ts';

/** The time after which a call with a lost response is reset. The peer has usually responded by then. */
const RESET_DELAY = 100 * MILLISECOND;

/** The time in which a caller writes all parts of a request. */
const WRITE_TIME = MILLISECOND;

interface DisturbedCall {
  readonly link: Link;
  end(): void;
}

const disturbed = new WeakMap<Simulation, Set<DisturbedCall>>();

/** Holds back the request or the response of one call. Other connections on the link are not affected. */
export function disturbCall(
  sim: Simulation,
  link: Link,
  { request, response }: Pick<Call, 'request' | 'response'>,
  how: CallFault,
): void {
  const calls = disturbed.get(sim) ?? new Set();
  const isLost = how === 'lost-response';
  let release = (how.endsWith('request') ? request : response).hold();
  const call: DisturbedCall = {
    link,
    end() {
      if (!calls.delete(call)) return;
      if (isLost) response.resetBothEnds();
      release(!isLost);
    },
  };
  disturbed.set(sim, calls.add(call));
  if (isLost) sim.at(sim.now + RESET_DELAY, call.end);
  if (how === 'late-request')
    sim.at(sim.now + WRITE_TIME, () => {
      if (calls.has(call)) release = request.resetSender();
    });
}

/** Lets the slow calls on these links continue. Default: all links. */
export function endCallFaults(sim: Simulation, links?: readonly Link[]): void {
  for (const { link, end } of disturbed.get(sim) ?? [])
    if (links === undefined || includesLink(links, link)) end();
}

export function includesLink(links: readonly Link[], [from, to]: Link): boolean {
  return links.some((link) => link[0] === from && link[1] === to);
}

/** Labels a call and its predecessor for the history. */
export function placeOf(call: Call, previous: Call | undefined): CallPlace {
  return { call: labelOf(call), ...(previous !== undefined && { after: labelOf(previous) }) };
}

function labelOf({ peer, content }: Call): CallLabel {
  const request = requestName(content);
  return request === undefined ? { to: peer } : { to: peer, request };
}
