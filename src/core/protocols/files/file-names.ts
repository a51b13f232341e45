/** The name of a file in calls and rows: its path, relative to the working directory if it is inside. */
export function nameOf(path: string, workingDirectory: string): string {
  if (path === workingDirectory && path !== '/') return '.';
  return path.startsWith(`${workingDirectory}/`) ? path.slice(workingDirectory.length + 1) : path;
}

/** The directory that contains an absolute path. */
export function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/')) || '/';
}

/** The path of an entry of a directory. */
export function childOf(directory: string, name: string): string {
  return directory === '/' ? `/${name}` : `${directory}/${name}`;
}

/** Replaces the numbers and generated parts of a name with `#`: `orders/17/draft-x8Kq2.json` gives `orders/#/draft-#.json`. */
export function shapeOf(name: string): string {
  return name.split('/').map(shapeOfComponent).join('/');
}

const UUID = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/gi;
const EXTENSION = /(?<=.)\.(sqlite3?|db3|mp[34]|[a-z]{1,5})$/;

/** The names that Python's `tempfile` and PHP's uploads generate, which may consist of lowercase letters only. */
const TEMPORARY = /^(tmp(?=[a-z\d_]{8}$)|php(?=[a-zA-Z\d]{6}$))/;

/** A directory of a store that spreads its files by the first digits of a hash. */
const HASH_PREFIX = /^(?!db$)[\da-f]{1,2}$/;

/** Masks everything from the first generated word to the extension, since a random string may contain separators and plain words. */
function shapeOfComponent(component: string): string {
  if (HASH_PREFIX.test(component)) return '#';
  const [extension = ''] = EXTENSION.exec(component) ?? [];
  const stem = component.slice(0, component.length - extension.length).replace(UUID, '0');
  const [temporary] = TEMPORARY.exec(stem) ?? [];
  if (temporary !== undefined) return `${temporary}#${extension}`;
  const generated = [...stem.matchAll(/[a-zA-Z\d]+/g)].find(([word]) => isGenerated(word));
  if (generated === undefined) return component;
  const prefix = stem.slice(0, generated.index);
  const [counted = ''] = /^(?=[a-f]*[g-z])[a-z]{3,}(?=\d+$)/.exec(generated[0]) ?? [];
  const isPlain = /^\.?([a-zA-Z][a-z]{2}|db\b|$)/.test(prefix);
  return `${isPlain ? prefix : ''}${isPlain && !isGenerated(counted) ? counted : ''}#${extension}`;
}

/** Whether a word has a digit, mixed case that is not camel case, or too many consonants in a row for a word. */
function isGenerated(word: string): boolean {
  if (/\d|[^aeiouy]{6}/i.test(word)) return true;
  return /[a-z]/.test(word) && /.[A-Z]/.test(word) && !/^.[a-z]+([A-Z][a-z]{2,})+$/.test(word);
}
