import { rustName } from './rust-names.ts';

/** The start of a mangled name: `N` and its qualifiers open a nested name, `L` marks a static function, and `St` stands for `std`. */
const PREFIX = /^_Z(?:(N)[rVKRO]*|L)?(St)?/;

/**
 * Returns the qualified name of a C++ or Rust function, without its parameters: `_ZN11TC_LOG_MMAP4syncEv` gives `TC_LOG_MMAP::sync`.
 * A C++ name ends at the first template argument or operator. Any other symbol is returned unchanged.
 */
export function demangle(symbol: string): string {
  return rustName(symbol) ?? cppName(symbol);
}

function cppName(symbol: string): string {
  const [prefix, isNested, isStandard] = PREFIX.exec(symbol) ?? [];
  if (prefix === undefined) return symbol;
  const parts: string[] = [];
  let rest = symbol.slice(prefix.length);
  do {
    const [start, length] = /^L?(\d+)/.exec(rest) ?? [];
    if (start === undefined) break;
    const end = start.length + Number(length);
    parts.push(rest.slice(start.length, end));
    rest = rest.slice(end);
  } while (isNested);
  if (parts.length === 0) return symbol;
  if (/^[CD]\d/.test(rest) && isNested) parts.push(`${rest.startsWith('D') ? '~' : ''}${parts.at(-1)}`);
  const named = parts.filter((part) => !part.startsWith('_GLOBAL__N'));
  return [...(isStandard ? ['std'] : []), ...named].join('::');
}
