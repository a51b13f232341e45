// Provides `import.meta` in a file that is compiled to CommonJS, as tsx does.
import { createRequire } from 'node:module';

const IMPORT_META = /\bimport\.meta\b/g;

/** It has the length of the expression that it replaces, so columns keep their numbers. */
const VARIABLE = '_importMeta';

const TO_URL = `require('node:url').pathToFileURL`;
const RESOLVE = `(name) => name.startsWith('node:') ? name : name[0] === '.' ? new URL(name, ${VARIABLE}.url).href : ${TO_URL}(require.resolve(name)).href`;
const DEFINITION = `const ${VARIABLE} = { url: ${TO_URL}(__filename).href, filename: __filename, dirname: __dirname, main: require.main === module, resolve: ${RESOLVE} };`;

/** Replaces `import.meta` by a variable, except in strings and comments. */
export function replaceImportMeta(file: string, text: string): string {
  if (text.search(IMPORT_META) < 0) return text;
  const { parse } = createRequire(import.meta.url)('@babel/parser') as typeof import('@babel/parser');
  try {
    const { tokens } = parse(text, {
      sourceType: 'module',
      errorRecovery: true,
      tokens: true,
      plugins: ['typescript', 'decorators', ...(file.endsWith('x') ? (['jsx'] as const) : [])],
    });
    const keywords = new Set(
      tokens!.filter(({ type }) => type.keyword === 'import').map(({ start }) => start),
    );
    return text.replace(IMPORT_META, (match, at) => (keywords.has(at) ? VARIABLE : match));
  } catch {
    // The compiler reports the syntax error.
    return text;
  }
}

/** Defines that variable for the compiled code. The code moves into a function, because it may declare its own `__dirname`. */
export function defineImportMeta(code: string): string {
  const mapAt = code.lastIndexOf('\n//# sourceMappingURL=');
  const end = mapAt < 0 ? code.length : mapAt;
  return `${DEFINITION} (() => { ${code.slice(0, end).replace(/^#!.*/, '')}\n})();${code.slice(end)}`;
}
