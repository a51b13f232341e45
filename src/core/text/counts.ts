/** Formats a count with its noun: `1 run`, `12,345 runs`. */
export function counted(n: number, noun: string): string {
  return `${grouped(n)} ${n === 1 ? noun : plural(noun)}`;
}

/** Describes the progress of interrupted work: `stopped after 3 of 50 seeds`. */
export function stoppedAfter(ended: number, total: number, noun: string): string {
  if (ended > 0) return `stopped after ${grouped(ended)} of ${counted(total, noun)}`;
  return total === 1
    ? 'stopped before its end'
    : `stopped before the first of ${counted(total, noun)} had ended`;
}

/** Formats a number with thousands separators. */
export function grouped(n: number): string {
  return String(n).replace(/\B(?=(\d{3})+$)/g, ',');
}

function plural(noun: string): string {
  return /(s|x|ch)$/.test(noun) ? `${noun}es` : `${noun.replace(/(?<=[^aeiou])y$/, 'ie')}s`;
}
