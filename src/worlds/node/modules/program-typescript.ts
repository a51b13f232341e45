// TypeScript in a simulated process.
import { fileURLToPath } from 'node:url';
import type { Owner } from '../bindings/owner.ts';
import { MODULE_SYNTAX } from './commonjs-projects.ts';
import { TypeScriptMistake } from './compilers.ts';
import { followsProject, type TypeScriptMode } from './module-format.ts';
import { compileTypeScript, isTypeScript, modeOfProgram } from './typescript.ts';
import { type Files, REAL_FILES } from './typescript-imports.ts';

const INLINE_MAP = '\n//# sourceMappingURL=data:';

const modes = new WeakMap<Owner, TypeScriptMode>();

/**
 * Converts a file's text to JavaScript. For compiled code, enables source maps so that stacks show the original lines.
 */
export function javascriptIn(owner: Owner, file: string, text: string): string {
  if (!isTypeScript(file)) return text;
  const { realm, kernel } = owner;
  const { paths } = kernel.files;
  const mode = modeOf(owner);
  // A loader of the program, such as ts-node, has compiled the file already.
  if (text.includes(INLINE_MAP)) return text;
  let code: string;
  try {
    ({ code } = compileTypeScript(paths.real(file), text, mode));
  } catch (error) {
    if (!(error instanceof TypeScriptMistake)) throw error;
    const syntaxError = new realm.global.SyntaxError(error.message);
    syntaxError.stack = `${paths.seenIn(error.place)}\n\n${syntaxError.stack}`;
    throw syntaxError;
  }
  if (code === text || !code.includes(INLINE_MAP)) return code;
  const maps = realm.requireBuiltin!('internal/source_map/source_map_cache');
  if (!maps.getSourceMapsSupport().enabled)
    maps.setSourceMapsSupport(true, { nodeModules: false, generatedCode: false });
  return code;
}

/** Returns the CommonJS code to which a file is compiled, or else its text. */
export function commonJsIn(owner: Owner, file: string, text: string): string {
  if (!isTypeScript(file) || !followsProject(modeOf(owner)) || !text) return text;
  try {
    const { code, isCommonJs } = compileTypeScript(owner.kernel.files.paths.real(file), text, modeOf(owner));
    return isCommonJs ? code : text;
  } catch {
    // Loading the file reports the error.
    return text;
  }
}

/**
 * Returns the JavaScript extension under which Node's loaders should treat a file. Unless it is compiled to CommonJS, a `.ts` file with ES
 * module syntax is an ES module even if package.json says "commonjs", which is the default of `npm init`.
 */
export function javascriptExtensionIn(owner: Owner, files: Files, url: string, extension: string): string {
  if (!isTypeScript(extension)) return extension;
  if (!/^\.tsx?$/.test(extension)) return extension.replace(/tsx?$/, 'js');
  const path = url.startsWith('file:') ? fileURLToPath(url) : url;
  const text = files.read(path) ?? '';
  if (commonJsIn(owner, path, text) !== text) return '.cjs';
  return MODULE_SYNTAX.test(text) ? '.mjs' : '.js';
}

function modeOf(owner: Owner): TypeScriptMode {
  const { kernel, program } = owner;
  if (program.keepsModules) return 'modules';
  if (!modes.has(owner)) {
    const main = kernel.files.paths.real(program.file);
    modes.set(owner, isTypeScript(main) ? modeOfProgram(main, REAL_FILES.read(main) ?? '') : 'interop');
  }
  return modes.get(owner)!;
}
