// Plain JavaScript that old versions of Node can parse: the command and the build both ask it first.
import { readFileSync } from 'node:fs';

const { engines } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'));

/** The supported major versions, each with its oldest minor version, from ranges such as `^20.19.0` in `engines`. */
const SUPPORTED = engines.node.split('||').map((range) => range.match(/\d+/g).map(Number));

/** The supported versions in words: `20.19+, 22.13+, 24 or 26`. */
export const NODE_VERSIONS = SUPPORTED.map(([major, minor]) => (minor === 0 ? major : `${major}.${minor}+`))
  .join(', ')
  .replace(/, (?!.*,)/, ' or ');

/** Explains why Momus does not run on this version of Node; null if it does. */
export function whyUnsupported(version) {
  const [major, minor] = version.split('.').map(Number);
  if (SUPPORTED.some((oldest) => major === oldest[0] && minor >= oldest[1])) return null;
  return `Momus needs Node ${NODE_VERSIONS}; this is ${version}`;
}
