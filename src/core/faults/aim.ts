/** The events at which a fault can be aimed, each with the moment at which the fault strikes. */
export const FAULT_EVENTS = {
  response: 'just after a response',
  'before-response': 'just before a response',
  write: 'just after a change of a file',
  rename: 'just after a rename',
  'before-sync': 'during a sync',
  'after-sync': 'just after a sync',
  any: 'just after a response, a change of a file or a sync',
} as const;

export type FaultEvent = keyof typeof FAULT_EVENTS;

/** Fields that delay a fault of any kind until an event on its node. Worlds without virtual time inject the fault at once. */
export type Aim = {
  readonly on?: FaultEvent | undefined;
  /**
   * The name of a `Site` to wait for instead of an event. In a traced program the fault strikes before the call;
   * `process/pause` stops only the calling thread, and `disk/eio` fails the call.
   */
  readonly site?: string | undefined;
  /** Which occurrence of the event, counting from 1. Default: the first. */
  readonly nth?: number | undefined;
  /** The fault strikes after this time (ns) if the event has not happened. Default: `DEFAULT_TRIGGER_WAIT`. */
  readonly within?: number | undefined;
  /** Set if the nemesis, rather than the user, chose the event. No blind spot is then reported if the event never happens. */
  readonly optional?: boolean | undefined;
};

/** Default of `Aim.within`: 200 ms. */
export const DEFAULT_TRIGGER_WAIT = 200_000_000;

/** Whether a fault waits for an event or a site. */
export function isAimed(fault: unknown): boolean {
  const { on, site } = (fault ?? {}) as Aim;
  return on !== undefined || site !== undefined;
}
