import type { Owner } from '../bindings/owner.ts';
import { javascriptOf, TypeScriptMistake } from './typescript.ts';

/** Converts the text of a file to JavaScript. If that takes a compiler, stacks still show the lines of the file, by a source map. */
export function javascriptIn({ realm }: Owner, file: string, text: string): string {
  let code: string;
  try {
    code = javascriptOf(file, text);
  } catch (error) {
    if (!(error instanceof TypeScriptMistake)) throw error;
    const own = new realm.global.SyntaxError(error.message);
    own.stack = `${error.place}\n\n${own.stack}`;
    throw own;
  }
  if (code === text || !code.includes('\n//# sourceMappingURL=data:')) return code;
  const maps = realm.requireBuiltin!('internal/source_map/source_map_cache');
  // Older versions have this function under another name.
  if (maps.setSourceMapsSupport === undefined) maps.setSourceMapsEnabled(true);
  else if (!maps.getSourceMapsSupport().enabled)
    maps.setSourceMapsSupport(true, { nodeModules: false, generatedCode: false });
  return code;
}
