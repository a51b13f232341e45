import type { Context } from 'node:vm';
import { internals, type Untyped } from './internals.ts';

/** The source of a function body, with its parameter list. */
export interface Source {
  readonly text: string;
  readonly parameters: string;
  /** The file name in stack traces. */
  readonly filename: string;
}

/** A function compiled in a realm. */
export interface Compiled {
  readonly function: Untyped;
  /** The source map URL that the source declares. */
  readonly sourceMapURL: string | undefined;
  readonly sourceURL?: string | undefined;
}

/** Code that one realm of this thread has compiled, and that other realms can bind. */
interface SharedScript {
  readonly source: Source;
  /** Created when a second realm needs it. */
  script: Untyped;
}

/** This thread's latest script for each file. */
const sharedScripts = new Map<string, SharedScript>();

/** Maps each program to the files that it has used. The program's next process binds them before it starts. */
const filesByProgram = new Map<string, Set<string>>();

/** This thread's scripts for the modules of Node's library. */
const libraryScripts = new Map<Source, Untyped>();

/**
 * The compiled code of one realm. Binding a shared script to a context immediately runs that context's microtasks,
 * which must not happen while the program is running. Files that earlier processes of the program used are therefore
 * bound before it starts. New files are compiled for this context only, which runs no microtasks.
 */
export class Scripts {
  private readonly context: Context;
  private readonly bound = new Map<string, { readonly of: SharedScript; readonly compiled: Compiled }>();
  private readonly usedFiles: Set<string>;

  /** `program` is the main file that will run in the realm. */
  constructor(context: Context, program: string) {
    this.context = context;
    this.usedFiles = filesByProgram.get(program) ?? new Set();
    filesByProgram.set(program, this.usedFiles);
    for (const name of this.usedFiles) {
      const shared = sharedScripts.get(name)!;
      this.bound.set(name, { of: shared, compiled: this.bind(shared) });
    }
  }

  /** Compiles a function, or returns the one that is already bound. */
  compile(source: Source): Compiled {
    const { text, filename } = source;
    const bound = this.bound.get(filename);
    if (bound?.of.source.text === text) return bound.compiled;
    const latest = sharedScripts.get(filename);
    const shared: SharedScript = latest?.source.text === text ? latest : { source, script: undefined };
    const compiled = this.compileHere(source);
    sharedScripts.set(filename, shared);
    this.bound.set(filename, { of: shared, compiled });
    this.usedFiles.add(filename);
    return compiled;
  }

  private compileHere({ text, parameters, filename }: Source): Compiled {
    const { binding } = internals();
    const { vm_dynamic_import_default_internal: defaultImportOption } = binding('symbols');
    return binding('contextify').compileFunction(
      ...[
        text,
        filename,
        0,
        0,
        undefined,
        false,
        this.context,
        [],
        parameters.split(', '),
        defaultImportOption,
      ],
    );
  }

  /**
   * Returns the function of a library module. The script throws the function instead of returning it, because Node runs
   * no microtasks after a script that throws. All realms can therefore share the code from the start. Program files are
   * not loaded this way, because debuggers would stop at the exception.
   */
  ofLibrary(source: Source): Untyped {
    let script = libraryScripts.get(source);
    if (script === undefined) libraryScripts.set(source, (script = scriptOf(source, 'throw ')));
    try {
      return script.runInContext(this.context, -1, false, false, false);
    } catch (thrown) {
      if (typeof thrown === 'function') return thrown;
      throw thrown;
    }
  }

  private bind(shared: SharedScript): Compiled {
    shared.script ??= scriptOf(shared.source);
    const { script } = shared;
    const { sourceMapURL, sourceURL } = script;
    return { function: script.runInContext(this.context, -1, true, false, false), sourceMapURL, sourceURL };
  }
}

/** Compiles a script that consists of `keyword` followed by the function. */
function scriptOf({ text, parameters, filename }: Source, keyword = ''): Untyped {
  const head = `${keyword}(function (${parameters}) {`;
  const { binding } = internals();
  const { vm_dynamic_import_default_internal: defaultImportOption } = binding('symbols');
  // The negative column offset hides the wrapper. A shebang is valid only at the start of a file, so comment it out.
  const body = text.replace(/^#!/, '//');
  return new (binding('contextify').ContextifyScript)(
    ...[`${head}${body}\n})`, filename, 0, -head.length, undefined, false, undefined, defaultImportOption],
  );
}
