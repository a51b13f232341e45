import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

/** Any use of an assertion library. */
const ANY_ASSERTION = /\b(assert\w*|expect|should)\s*[(.]|['"](node:)?assert(\/strict)?['"]/;

/** The assertions that a simulated process does not report: all but `assert.method(...)` of a static import, and the `expect` of vitest. */
const UNREPORTED = [
  /\bassert\s*\(|\.should\b/,
  /[}]\s*(from|=\s*require\()\s*['"](node:)?assert(\/strict)?['"]|[}]\s*=\s*assert\b/,
  /\*\s*as\s+\w+\s+from\s*['"](node:)?assert|import\(\s*['"](node:)?assert/,
  /['"](chai|expect|should|power-assert|uvu\/assert|@jest\/globals|@playwright\/test)['"]/,
];

const LOCAL_IMPORT = /\b(?:from|import|require)\s*\(?\s*['"](\.\.?\/[^'"]+)['"]/g;

/** Where a test comes from, and where it runs. */
export interface TestSource {
  readonly file: string;
  /** The source of its function. */
  readonly text: string;
  /** The sources of the file's other tests. */
  readonly others: readonly string[];
  /** Whether its process reports assertions that pass. */
  readonly reportsAssertions: boolean;
}

/** Whether a test may verify something in a way that Momus cannot see: by its own `throw`, or by an assertion that passes unreported. */
export function mayCheckUnseen({ file, text, others, reportsAssertions }: TestSource): boolean {
  if (/\bthrow\b/.test(text)) return true;
  const whole = textOf(file);
  const own = others.reduce((rest, other) => (other === text ? rest : rest.replace(other, '')), whole);
  const helpers = [...whole.matchAll(LOCAL_IMPORT)].map(([, path]) =>
    helperText(resolve(dirname(file), path!)),
  );
  const patterns = reportsAssertions ? UNREPORTED : [ANY_ASSERTION];
  return [own, ...helpers].some((source) => patterns.some((pattern) => pattern.test(source)));
}

/** TypeScript imports may omit the extension, or name the compiled file. */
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
