import { constants } from 'node:os';
import type { Handle } from '../bindings/owner.ts';

const { SIGCHLD, SIGCONT, SIGKILL, SIGPIPE, SIGURG, SIGUSR1, SIGWINCH } = constants.signals;
const { SIGSTOP, SIGTSTP, SIGTTIN, SIGTTOU } = constants.signals;

/** Signals that stop a process until SIGCONT. */
const STOP_SIGNALS: ReadonlySet<number> = new Set([SIGSTOP, SIGTSTP, SIGTTIN, SIGTTOU]);

/** Signals that do not end a Node.js process even without a handler. */
const NON_FATAL_SIGNALS: ReadonlySet<number> = new Set([
  SIGCHLD,
  SIGCONT,
  SIGPIPE,
  SIGURG,
  SIGUSR1,
  SIGWINCH,
]);

/** Returns the handlers that receive a signal, and the signal's direct effect on the process. */
export function effectOf(
  signal: number,
  handles: Iterable<Handle>,
): { readonly handlers: readonly Handle[]; readonly effect: 'ends' | 'stops' | 'continues' | 'none' } {
  const isUncatchable = signal === SIGKILL || signal === SIGSTOP;
  const handlers = isUncatchable ? [] : [...handles].filter((handle) => handle.signal === signal);
  if (signal === SIGCONT) return { handlers, effect: 'continues' };
  if (handlers.length > 0 || NON_FATAL_SIGNALS.has(signal)) return { handlers, effect: 'none' };
  return { handlers, effect: STOP_SIGNALS.has(signal) ? 'stops' : 'ends' };
}
