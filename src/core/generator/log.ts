import type { Generator } from './generator.ts';

/** Calls `write(message)` once when it is reached, and emits no operation. */
export function log(message: string, write: (message: string) => void): Generator {
  let written = false;
  return {
    next() {
      if (!written) write(message);
      written = true;
      return 'done';
    },
  };
}
