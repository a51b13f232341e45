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
const shared = new Map<string, SharedScript>();

/** The files that each program has used, which its next process binds up front. */
const needed = new Map<string, Set<string>>();

/** This thread's scripts for the modules of Node's library. */
const library = new Map<Source, Untyped>();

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
    this.usedFiles = needed.get(program) ?? new Set();
    needed.set(program, this.usedFiles);
    for (const name of this.usedFiles) {
      const of = shared.get(name)!;
      this.bound.set(name, { of, compiled: this.bind(of) });
    }
  }

  /** Compiles a function, or returns the one that is already bound. */
  compile(source: Source): Compiled {
    const { text, filename } = source;
    const known = this.bound.get(filename);
    if (known?.of.source.text === text) return known.compiled;
    const before = shared.get(filename);
    const of: SharedScript = before?.source.text === text ? before : { source, script: undefined };
    const compiled = this.compileHere(source);
    shared.set(filename, of);
    this.bound.set(filename, { of, compiled });
    this.usedFiles.add(filename);
    return compiled;
  }

  private compileHere({ text, parameters, filename }: Source): Compiled {
    const { binding } = internals();
    const { vm_dynamic_import_default_internal: ordinary } = binding('symbols');
    return binding('contextify').compileFunction(
      ...[text, filename, 0, 0, undefined, false, this.context, [], parameters.split(', '), ordinary],
    );
  }

  /**
   * Returns the function of a library module. The script throws the function, because Node runs no microtasks after a
   * script that throws. This lets all realms share the code from the start. Program files are not loaded this way,
   * because debuggers would stop at the exception.
   */
  ofLibrary(source: Source): Untyped {
    let script = library.get(source);
    if (script === undefined) library.set(source, (script = scriptOf(source, 'throw ')));
    try {
      return script.runInContext(this.context, -1, false, false, false);
    } catch (thrown) {
      if (typeof thrown === 'function') return thrown;
      throw thrown;
    }
  }

  private bind(of: SharedScript): Compiled {
    of.script ??= scriptOf(of.source);
    const { script } = of;
    const { sourceMapURL, sourceURL } = script;
    return { function: script.runInContext(this.context, -1, true, false, false), sourceMapURL, sourceURL };
  }
}

/** Compiles a script that consists of `keyword` followed by the function. */
function scriptOf({ text, parameters, filename }: Source, keyword = ''): Untyped {
  const head = `${keyword}(function (${parameters}) {`;
  const { binding } = internals();
  const { vm_dynamic_import_default_internal: ordinary } = binding('symbols');
  // The negative column offset hides the wrapper. A shebang is valid only at the start of a file, so comment it out.
  const body = text.replace(/^#!/, '//');
  return new (binding('contextify').ContextifyScript)(
    ...[`${head}${body}\n})`, filename, 0, -head.length, undefined, false, undefined, ordinary],
  );
}
