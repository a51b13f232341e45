import type { Happening, HappeningListener } from './happening.ts';

type Output = Extract<Happening, { what: 'console' }>;

/** A listener that may hold back an event, until `flush` is called. */
export interface BufferedListener {
  readonly onHappening: HappeningListener;
  readonly flush: () => void;
}

/**
 * Joins the consecutive writes with which a program prints one line, as unbuffered streams do. Logging takes no virtual time, so
 * an unfinished line is passed on as soon as anything else happens, and events keep their order.
 */
export function joiningOutput(listener: HappeningListener): BufferedListener {
  let held: Output | undefined;
  const flush = (): void => {
    if (held !== undefined) listener(held);
    held = undefined;
  };
  const onHappening = (happening: Happening): void => {
    if (happening.what !== 'console') {
      flush();
      listener(happening);
      return;
    }
    if (held?.node !== happening.node || held?.time !== happening.time) flush();
    const { isWrite, ...output } = happening;
    const level = held?.level === 'error' ? 'error' : output.level;
    held = { ...output, level, text: (held?.text ?? '') + output.text };
    if (!isWrite || output.text.endsWith('\n')) flush();
  };
  return { onHappening, flush };
}
