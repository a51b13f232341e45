import { MARK } from '../../../../core/function-test/program-messages/messages.ts';
import { messageLine } from '../../../../core/world/program-lines.ts';
import type { HostListener } from '../../../node/machine/host.ts';

/**
 * Traced programs send messages to their test as output lines that start with `MARK`. This wraps a listener so that those lines go
 * to `onLine` instead of `onOutput`.
 */
export function withoutMessages(listener: HostListener): HostListener {
  return {
    ...listener,
    onOutput(host, running, stream, text) {
      const lines = text.includes(MARK) ? text.split(/(?<=\n)/) : [text];
      for (const line of lines)
        if (line.startsWith(MARK))
          listener.onLine?.(host, running, messageLine(JSON.parse(line.slice(MARK.length)).what));
        else listener.onOutput(host, running, stream, line);
    },
  };
}
