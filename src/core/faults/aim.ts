/** The events at which a fault can be aimed, each with the moment at which the fault strikes. */
export const FAULT_EVENTS = {
  response: 'just after a response',
  'before-response': 'just before a response',
  write: 'just after a change of a file',
  rename: 'just after a rename',
  'before-sync': 'during a sync',
  'after-sync': 'just after a sync',
  any: 'just after a response, a change of a file or a sync',
  call: 'just before a call to another host',
  'between-calls': 'between calls to two different hosts',
  send: 'just after a message to another node',
  'caught-up': 'once every node has caught up',
} as const;

export type FaultEvent = keyof typeof FAULT_EVENTS;

/**
 * The faults that affect one call and spare the rest of its link. A lost response ends with a reset of its connection. The sender of a
 * late request sees a reset at once, but the request still arrives, as it may behind a proxy.
 */
export const CALL_FAULTS = ['slow-request', 'slow-response', 'lost-response', 'late-request'] as const;

export type CallFault = (typeof CALL_FAULTS)[number];

/** A call in a history: the host that receives it, and the request if its protocol is known. */
export interface CallLabel {
  readonly to: string;
  readonly request?: string;
}

/** The outcome of a fault that has struck at a call includes that call, and the one that its node made before. */
export interface CallPlace {
  readonly call: CallLabel;
  readonly after?: CallLabel;
}

/** Fields that delay a fault of any kind until an event on its node. Worlds without virtual time inject the fault at once. */
export type Aim = {
  readonly on?: FaultEvent | undefined;
  /**
   * The name of a `Site` to wait for instead of an event. In a traced program the fault strikes before the call;
   * `process/pause` stops only the calling thread, and `disk/eio` fails the call.
   */
  readonly site?: string | undefined;
  /** With `on: call`, only calls with this `callPattern` count. If they do not come in time, the outcome lists the calls that came. */
  readonly call?: string | undefined;
  /** Which occurrence of the event, counting from 1. Default: the first. */
  readonly nth?: number | undefined;
  /** The fault strikes after this time (ns) if the event has not happened. Default: `DEFAULT_TRIGGER_WAIT`. */
  readonly within?: number | undefined;
  /** Set if the nemesis, rather than the user, chose the event. No blind spot is then reported if the event never happens. */
  readonly optional?: boolean | undefined;
  /** For a fault of links at a call: what happens to that call instead. If no call comes in time, the whole links are affected. */
  readonly only?: CallFault | undefined;
};

/** Default of `Aim.within`: 200 ms. */
export const DEFAULT_TRIGGER_WAIT = 200_000_000;

/** Whether a fault waits for an event or a site. */
export function isAimed(fault: unknown): boolean {
  const { on, site } = (fault ?? {}) as Aim;
  return on !== undefined || site !== undefined;
}

export function isAimedAtCall({ on }: Aim): boolean {
  return on === 'call' || on === 'between-calls';
}

/** Reads the call at which a fault has struck from its outcome. */
export function callPlaceIn(outcome: unknown): CallPlace | undefined {
  const { call, after } = (outcome ?? {}) as Partial<CallPlace>;
  return typeof call?.to === 'string' ? { call, ...(after && { after }) } : undefined;
}

/** Describes a moment: `after COMMIT to db, before it sends LPUSH jobs to redis`. */
export function describeCallPlace({ call, after }: CallPlace): string {
  return `${after === undefined ? '' : `after ${describeCall(after)}, `}before it sends ${describeCall(call)}`;
}

export function describeCall({ to, request = 'a request' }: CallLabel): string {
  return `${request} to ${to}`;
}
