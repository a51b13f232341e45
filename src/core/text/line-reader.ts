/** Returns a function that accepts arbitrary chunks of text, and calls `onLine` for each complete line. */
export function lineReader(onLine: (line: string) => void): (text: string) => void {
  let pieces: string[] = [];
  return (text) => {
    let from = 0;
    for (let end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', from)) {
      const line = pieces.length === 0 ? text.slice(from, end) : pieces.join('') + text.slice(from, end);
      pieces = [];
      from = end + 1;
      onLine(line);
    }
    if (from < text.length) pieces.push(text.slice(from));
  };
}
