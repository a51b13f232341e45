/** A replacement in a source file. It quotes only enough of the file to locate the change. */
export interface Edit {
  /** The path in the subject's directory. */
  readonly file: string;
  /** The Go, Python or JavaScript function to search. The default is the whole file. */
  readonly within?: string;
  /** Must match exactly once. */
  readonly find: string | RegExp;
  /** As in `String.replace`, `$&` is the match. */
  readonly replace: string;
}

/** Returns the edited source. Throws unless the edit applies in exactly one place. */
export function applyEdit(source: string, { file, within, find, replace }: Edit): string {
  const [start, end] = within === undefined ? [0, source.length] : rangeOf(within, source, file);
  const body = source.slice(start, end);
  const matches =
    typeof find === 'string'
      ? body.split(find).length - 1
      : [...body.matchAll(new RegExp(find, `${find.flags}g`))].length;
  if (matches !== 1)
    throw new Error(`${file}: expected 1 match of "${find}" in ${within ?? 'the file'}, found ${matches}`);
  return source.slice(0, start) + body.replace(find, replace) + source.slice(end);
}

/** Finds the end of a function by its indentation. */
function rangeOf(name: string, source: string, file: string): [start: number, end: number] {
  const headers = [
    ...source.matchAll(new RegExp(`^( *)(def|function|func|func \\([^)]*\\)) ${name}\\(.*`, 'gm')),
  ];
  if (headers.length !== 1) throw new Error(`${file}: expected 1 function ${name}, found ${headers.length}`);
  const { 0: header, 1: indent, 2: keyword, index } = headers[0]!;
  const end = new RegExp(keyword === 'def' ? `^ {0,${indent!.length}}[^\\s#]` : `^${indent}}`, 'gm');
  end.lastIndex = index + header.length;
  return [index, end.exec(source)?.index ?? source.length];
}
