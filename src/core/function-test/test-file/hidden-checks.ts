import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

/** Any use of an assertion library. */
const ANY_ASSERTION = /\b(assert\w*|expect|should)\s*[(.]|['"](node:)?assert(\/strict)?['"]/;

/**
 * Patterns for assertions that a simulated process does not report. It reports only `assert.method(...)` on a
 * static import, and vitest's `expect`.
 */
const UNREPORTED_ASSERTIONS = [
  /\bassert\s*\(|\.should\b/,
  /[}]\s*(from|=\s*require\()\s*['"](node:)?assert(\/strict)?['"]|[}]\s*=\s*assert\b/,
  /\*\s*as\s+\w+\s+from\s*['"](node:)?assert|import\(\s*['"](node:)?assert/,
  /['"](chai|expect|should|power-assert|uvu\/assert|@jest\/globals|@playwright\/test)['"]/,
];

const LOCAL_IMPORT = /\b(?:from|import|require)\s*\(?\s*['"](\.\.?\/[^'"]+)['"]/g;

/** Where a test comes from, and where it runs. */
export interface TestSource {
  readonly file: string;
  /** The source code of the test function. */
  readonly text: string;
  /** The source code of the file's other tests. */
  readonly others: readonly string[];
  /** Whether its process reports assertions that pass. */
  readonly reportsAssertions: boolean;
}

/** Whether the source of a test function has an assertion. */
export function hasAssertion(text: string): boolean {
  return ANY_ASSERTION.test(text);
}

/**
 * Whether a test may verify something without Momus noticing: with its own `throw`, or with an assertion that is
 * not reported when it passes.
 */
export function mayHaveHiddenChecks({ file, text, others, reportsAssertions }: TestSource): boolean {
  if (/\bthrow\b/.test(text)) return true;
  const fileSource = textOf(file);
  const withoutOtherTests = others.reduce(
    (rest, other) => (other === text ? rest : rest.replace(other, '')),
    fileSource,
  );
  const helpers = [...fileSource.matchAll(LOCAL_IMPORT)].map(([, path]) =>
    helperText(resolve(dirname(file), path!)),
  );
  const patterns = reportsAssertions ? UNREPORTED_ASSERTIONS : [ANY_ASSERTION];
  return [withoutOtherTests, ...helpers].some((source) => patterns.some((pattern) => pattern.test(source)));
}

/** Reads an imported file. It tries several names, because TypeScript imports may omit the extension or name the compiled file. */
function helperText(path: string): string {
  return [path, path.replace(/js$/, 'ts'), `${path}.ts`, `${path}.js`].map(textOf).join('\n');
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
