/** Linux's signal names in numerical order, starting at 1 (signal(7)). */
const NAMES: readonly string[] =
  'HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS'.split(
    ' ',
  );

const [SIGRTMIN, SIGRTMAX] = [34, 64];

/** Parses a signal written as `SIGINT`, `int`, `2` or `SIGRTMIN+3`. Returns its number, or null if it is invalid. */
export function signalNamed(text: string): number | null {
  const name = text.toUpperCase().replace(/^SIG/, '');
  const [, end, offset = 0] = /^RT(MIN|MAX)([-+]\d+)?$/.exec(name) ?? [];
  const realTime = end === undefined ? 0 : (end === 'MIN' ? SIGRTMIN : SIGRTMAX) + Number(offset);
  const number = /^\d+$/.test(name) ? Number(name) : realTime || NAMES.indexOf(name) + 1;
  return number >= 1 && number <= SIGRTMAX ? number : null;
}
