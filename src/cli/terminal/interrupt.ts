import { EXIT } from '../exit-codes.ts';
import type { Terminal } from './terminal.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * Does something that Ctrl-C, SIGTERM or a closed terminal ends early: the first calls `stop` and lets `body` finish what it then has, the
 * second ends the process at once.
 */
export async function interruptible<T>(
  stop: () => Promise<void>,
  terminal: Terminal,
  body: () => Promise<T>,
): Promise<{ readonly result: T; readonly interrupted: boolean }> {
  let interrupted = false;
  const onSignal = (signal?: NodeJS.Signals) => {
    // A terminal that is closed may send this signal several times, which is no demand to end at once.
    if (interrupted && signal === 'SIGHUP') return;
    if (interrupted) process.exit(EXIT.interrupted);
    interrupted = true;
    terminal.err('stopping; stored runs are kept (interrupt again to quit now)');
    void stop();
  };
  for (const signal of SIGNALS) process.on(signal, onSignal);
  try {
    const result = await body();
    return { result, interrupted };
  } finally {
    for (const signal of SIGNALS) process.off(signal, onSignal);
  }
}
