import { readFileSync, realpathSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, delimiter, join, posix } from 'node:path';
import { projectRootOf } from '../runtime/project-root.ts';
import { entriesOf, indexProject, type ProjectDirectory } from './project-index.ts';

/** Pages embed the sources, and a path may come from an untrusted store, so no other file is read. */
const SOURCE_FILE = /\.(go|rs|[chi](pp|xx|\+\+)|c|cc|h|hh|inc|inl|tcc|[lsyS])$/;
const MAX_FILE_BYTES = 16 << 20;
const MAX_CACHED_FILES = 64;

/** Debian's `golang-*-dev` packages install their sources here. */
const DEBIAN_GO_SOURCES = '/usr/share/gocode/src';

const CARGO_REGISTRY = /\/registry\/src\/[^/]+\/(.+)$/;
const CARGO_CHECKOUT = /\/(git\/checkouts\/.+)$/;
/** A file of a Go dependency, in a module cache or after `-trimpath`. */
const GO_DEPENDENCY = /^(?:[^@]*\/pkg\/mod\/)?([^@/][^@]*)@(v[^/]+)\/(.+\.go)$/;
/** The usual working directories of Docker builds. */
const BUILD_DIRECTORY = /^(\/go|\/usr)?(\/src)?\/(src|app|build|code|workspace)$/;
/** Directories that unrelated projects have in common. */
const COMMON_DIRECTORY = /^(\.|src|source|lib|include|cmd|common|utils?)$/;

interface GoModule {
  readonly name: string | undefined;
  readonly directory: string;
  readonly text: string;
}

/** Finds the source files of compiled programs on this machine. */
export class Sources {
  readonly project: string;
  /** The names of the compiled files, by their directory. */
  private readonly compiled = new Map<string, Set<string>>();
  private readonly located = new Map<string, string | undefined>();
  private readonly lines = new Map<string, readonly string[] | undefined>();
  private index: Map<string, ProjectDirectory[]> | undefined;
  private goModules: GoModule[] | undefined;

  /** Pass all `compiled` paths if they are known: a file's neighbours are evidence of where another machine's directory is. */
  constructor(project: string = projectRootOf('.'), compiled: Iterable<string> = []) {
    this.project = realPath(project) ?? project;
    for (const file of new Set(compiled)) {
      const { dir, base } = posix.parse(posix.normalize(file));
      this.compiled.getOrInsert(dir, new Set()).add(base);
    }
  }

  /** The real path of a file that the compiler recorded. Undefined if it is not on this machine, or if the match is doubtful. */
  locate(file: string): string | undefined {
    return this.located.getOrInsertComputed(file, () => {
      if (!SOURCE_FILE.test(file)) return undefined;
      return this.candidates(posix.normalize(file))
        .map(realPath)
        .find((path) => path !== undefined && SOURCE_FILE.test(path) && statSync(path).isFile());
    });
  }

  /** The lines of that file, without their line breaks. */
  linesOf(file: string): readonly string[] | undefined {
    return this.lines.getOrInsertComputed(file, () => {
      if (this.lines.size >= MAX_CACHED_FILES) this.lines.delete(this.lines.keys().next().value!);
      const path = this.locate(file);
      const text = path === undefined ? undefined : textOf(path);
      return text?.replace(/\r?\n$/, '').split(/\r?\n/);
    });
  }

  private *candidates(file: string): Generator<string> {
    if (posix.isAbsolute(file)) yield file;
    const cargo = process.env.CARGO_HOME || join(homedir(), '.cargo');
    const [inRegistry, inCheckout] = [CARGO_REGISTRY.exec(file)?.[1], CARGO_CHECKOUT.exec(file)?.[1]];
    const [, module, version, inModule] = GO_DEPENDENCY.exec(file) ?? [];
    if (inRegistry !== undefined) {
      const registries = join(cargo, 'registry', 'src');
      for (const { name } of entriesOf(registries)) yield join(registries, name, inRegistry);
    } else if (inCheckout !== undefined) yield join(cargo, inCheckout);
    else if (module !== undefined) yield* this.inGoDependency(module, version!, inModule!);
    else if (file.endsWith('.go') && /^[^./][^/]*\//.test(file)) yield* this.atImportPath(file);
    else yield* this.inProject(file);
  }

  private *inGoDependency(recorded: string, version: string, file: string): Generator<string> {
    // The module cache writes a capital letter as `!` and the small letter.
    const module = recorded.replace(/!([a-z])/g, (_, letter: string) => letter.toUpperCase());
    for (const { directory, text } of this.modules()) {
      for (const [, name, target] of text.matchAll(/^(?:replace)?[ \t]*(\S+)(?: v\S+)? => (\.\S*)/gm))
        if (name === module) yield join(directory, target!, file);
      if (textOf(join(directory, 'vendor', 'modules.txt'))?.includes(`# ${module} ${version}\n`))
        yield join(directory, 'vendor', module, file);
    }
    const goPath = process.env.GOPATH?.split(delimiter)[0] || join(homedir(), 'go');
    const escaped = `${module}@${version}`.replace(/[A-Z]/g, (letter) => `!${letter.toLowerCase()}`);
    yield join(process.env.GOMODCACHE || join(goPath, 'pkg', 'mod'), escaped, file);
  }

  private *atImportPath(file: string): Generator<string> {
    const owners = this.modules().filter(({ name }) => name !== undefined && file.startsWith(`${name}/`));
    for (const { name, directory } of owners) {
      // Two copies of a module may be different versions.
      if (owners.filter((other) => other.name === name).length === 1)
        yield join(directory, file.slice(name!.length));
    }
    if (owners.length === 0) yield join(DEBIAN_GO_SOURCES, file);
  }

  /** Matches the longest possible end of the file's directory with a path from a build root of the project. */
  private *inProject(file: string): Generator<string> {
    const { dir, base } = posix.parse(file);
    const vendored = /\/(vendor\/.+\.go)$/.exec(file)?.[1];
    if (vendored !== undefined) return yield* this.modules().map((one) => join(one.directory, vendored));
    const neighbours = [...(this.compiled.get(dir) ?? [base])];
    const parts = dir.split('/');
    for (let start = 0; start <= parts.length; start++) {
      const [prefix, key] = [parts.slice(0, start).join('/'), parts.slice(start).join('/') || '.'];
      const matches = this.directoriesAt(key).filter(({ path, names }) => {
        const found = neighbours.filter((name) => names.has(name)).length;
        const root = join(path, ...parts.slice(start).map(() => '..'));
        const isSameRoot = BUILD_DIRECTORY.test(prefix) || posix.basename(prefix) === basename(root);
        const isDistinctive = found > 1 || !COMMON_DIRECTORY.test(key);
        return names.has(base) && 2 * found > neighbours.length && (isSameRoot || isDistinctive);
      });
      if (matches.length === 1) yield join(matches[0]!.path, base);
      if (matches.length > 0) return;
    }
  }

  private directoriesAt(key: string): readonly ProjectDirectory[] {
    this.index ??= indexProject(this.project);
    return this.index.get(key) ?? [];
  }

  private modules(): readonly GoModule[] {
    this.goModules ??= this.directoriesAt('.')
      .filter(({ names }) => names.has('go.mod'))
      .map(({ path }) => {
        const text = textOf(join(path, 'go.mod')) ?? '';
        return { name: /^module[ \t]+"?([^\s"]+)/m.exec(text)?.[1], directory: path, text };
      });
    return this.goModules;
  }
}

function realPath(path: string): string | undefined {
  try {
    return realpathSync.native(path);
  } catch {
    return undefined;
  }
}

function textOf(path: string): string | undefined {
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    return stats?.isFile() && stats.size <= MAX_FILE_BYTES ? readFileSync(path, 'utf8') : undefined;
  } catch {
    return undefined;
  }
}
