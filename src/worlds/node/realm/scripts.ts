import type { Context } from 'node:vm';
import { internals, type Untyped } from './internals.ts';

/** Text of a function body, with the function's parameters. */
export interface Source {
  readonly text: string;
  readonly parameters: string;
  /** Name in stack traces. */
  readonly filename: string;
}

/** A function in a realm. */
export interface Compiled {
  readonly function: Untyped;
  /** Place of the source map that the text names. */
  readonly sourceMapURL: string | undefined;
  readonly sourceURL?: string | undefined;
}

/** Code that a realm of this thread has compiled; others bind the same script. */
interface SharedScript {
  readonly source: Source;
  /** Made when a second realm needs it. */
  script: Untyped;
}

/** Scripts of this thread, by their files; the newest text of each. */
const shared = new Map<string, SharedScript>();

/** Files that each program has used, so that its next process gets them at once. */
const needed = new Map<string, Set<string>>();

/** Scripts of the modules of Node's library in this thread. */
const library = new Map<Source, Untyped>();

/**
 * Compiled code of one realm. Binding a shared script to a context runs that context's microtasks at once, which must not happen
 * within the program. So the files that earlier processes of the program used are bound before it starts, and new ones are
 * compiled for this context alone, which runs no microtasks.
 */
export class Scripts {
  private readonly context: Context;
  private readonly bound = new Map<string, { readonly of: SharedScript; readonly compiled: Compiled }>();
  private readonly asked: Set<string>;

  /** `program`: the main file that will run in the realm. */
  constructor(context: Context, program: string) {
    this.context = context;
    this.asked = needed.get(program) ?? new Set();
    needed.set(program, this.asked);
    for (const name of this.asked) {
      const of = shared.get(name)!;
      this.bound.set(name, { of, compiled: this.bind(of) });
    }
  }

  /** Compiles a function, or returns it if it is bound already. */
  compile(source: Source): Compiled {
    const { text, filename } = source;
    const known = this.bound.get(filename);
    if (known?.of.source.text === text) return known.compiled;
    const before = shared.get(filename);
    const of: SharedScript = before?.source.text === text ? before : { source, script: undefined };
    const compiled = this.compileHere(source);
    shared.set(filename, of);
    this.bound.set(filename, { of, compiled });
    this.asked.add(filename);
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
   * The function of a module of Node's library. Its script throws it, since Node runs no microtasks after a script that has thrown. So all realms
   * share its code from the first one on. Files of programs are not loaded so: debuggers would stop there.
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

/** A script of one statement: `keyword`, then the function. */
function scriptOf({ text, parameters, filename }: Source, keyword = ''): Untyped {
  const head = `${keyword}(function (${parameters}) {`;
  const { binding } = internals();
  const { vm_dynamic_import_default_internal: ordinary } = binding('symbols');
  // Columns are counted without the head. A shebang is valid at the beginning of a file only.
  const body = text.replace(/^#!/, '//');
  return new (binding('contextify').ContextifyScript)(
    ...[`${head}${body}\n})`, filename, 0, -head.length, undefined, false, undefined, ordinary],
  );
}
