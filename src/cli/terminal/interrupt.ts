import { EXIT } from '../../findings/exit-codes.ts';
import type { Terminal } from './terminal.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * Runs `body` with graceful interruption by Ctrl-C, SIGTERM or SIGHUP. The first signal calls `stop` and lets `body` finish
 * with its partial results. The second exits immediately.
 */
export async function interruptible<T>(
  stop: () => Promise<void>,
  terminal: Terminal,
  body: () => Promise<T>,
): Promise<{ readonly result: T; readonly interrupted: boolean }> {
  let interrupted = false;
  const onSignal = (signal?: NodeJS.Signals) => {
    // Closing a terminal may send SIGHUP several times, which must not force an exit.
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
