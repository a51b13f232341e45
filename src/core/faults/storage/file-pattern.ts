/**
 * A file's name and directory without sequence numbers and random parts: `/data/wal/0000-00a1.wal` becomes `wal/#.wal`. Users commit
 * these patterns, so the result must not change between releases.
 */
export function filePattern(path: string): string {
  return path
    .split('/')
    .filter(Boolean)
    .slice(-2)
    .join('/')
    .replace(/[^\p{L}\d./-]/gu, '_')
    .replace(/[\p{L}\d]+/gu, (word) => {
      if (/^[a-f]{8,}$/i.test(word)) return '#';
      const name = /^\p{L}*/u.exec(word)![0];
      const isNumbered = /^\d+$/.test(word.slice(name.length)) && /[^a-f]/i.test(name);
      return name === word ? word : isNumbered ? `${name}#` : '#';
    })
    .replace(/#[#._-]*#/g, '#');
}

/** Whether two patterns name the same files. The paths of the `linux` world begin below the data directory. */
export function isSamePattern(a: string, b: string): boolean {
  return a === b || a.endsWith(`/${b}`) || b.endsWith(`/${a}`);
}

/** Decides whether a power loss leaves a file intact. */
export type Spares = (path: string) => boolean;

/** Reads the field `spares` of a power loss: patterns that are separated by spaces. */
export function sparedBy(patterns: string): Spares {
  const list = patterns.split(' ');
  return (path) => list.some((pattern) => isSamePattern(pattern, filePattern(path)));
}
