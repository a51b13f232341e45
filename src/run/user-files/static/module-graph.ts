import fs from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Node, Program } from '@babel/types';
import type { Resolver } from 'enhanced-resolve';
import { REAL_FILES, resolveTypeScriptImport } from '../../../worlds/node/modules/typescript-imports.ts';
import { evaluate, imported, Variables } from './evaluate.ts';
import { keyOf, nodesIn, parseSource } from './syntax.ts';
import { type Lazy, merged, objectWith, type Scope, STANDARD, UNKNOWN, type Value } from './values.ts';

/** These limits end the analysis of recursive functions and of large packages. */
const MAX_STEPS = 50_000;
const MAX_DEPTH = 100;
const MAX_VALUES = 1_000;

const STANDARD_GLOBAL = /^(process|Date|URL|Math|String|Number|Symbol|Buffer)$/;

export interface ParsedModule {
  readonly program: Program;
  readonly scope: Scope;
  readonly exports: Lazy;
}

/** Parses a user's modules on demand. It runs none of their code. */
export class ModuleGraph {
  private readonly modules = new Map<string, ParsedModule>();
  private steps = 0;
  private depth = 0;

  /** Throws a `UsageError` for a syntax error. */
  moduleAt(path: string): ParsedModule {
    const file = fs.realpathSync(path);
    if (!this.modules.has(file)) this.modules.set(file, this.parse(file));
    return this.modules.get(file)!;
  }

  private parse(file: string): ParsedModule {
    const program = parseSource(file, fs.readFileSync(file, 'utf8'));
    const scope = new Variables({
      lookUp: (name) => (name === 'exports' ? [] : STANDARD_GLOBAL.test(name) ? STANDARD : UNKNOWN),
      load: (specifier) => this.load(specifier, file),
      lazy: (compute) => this.lazy(compute),
    });
    const topLevel = new Set(nodesIn(program));
    for (const node of topLevel) scope.add(node);
    // A wrapper function, as in UMD, may assign the exports. Its own variables are unknown.
    const nested = new Variables({
      ...scope,
      lookUp: (name) => (name === 'exports' ? [] : scope.lookUp(name)),
    });
    if (program.sourceType === 'script')
      for (const node of nodesIn(program, { entersFunctions: true }))
        if (!topLevel.has(node)) nested.addAssignment(node);
    const exports = this.lazy(() => [
      ...program.body.flatMap((statement) => exportsOf(statement, scope)),
      ...scope.lookUp('exports'),
      ...nested.lookUp('exports'),
    ]);
    return { program, scope, exports };
  }

  private load(specifier: string, importer: string): readonly Value[] {
    if (isLibrary(specifier)) return [{ kind: 'library', module: specifier, path: [] }];
    const file = resolveImport(specifier, importer);
    return file === undefined ? UNKNOWN : this.moduleAt(file).exports();
  }

  private lazy(compute: Lazy): Lazy {
    let values: readonly Value[] | undefined;
    return () => {
      if (values !== undefined) return values;
      if (this.steps++ > MAX_STEPS || this.depth > MAX_DEPTH) return UNKNOWN;
      values = UNKNOWN;
      this.depth++;
      const computed = [...new Set(compute())];
      this.depth--;
      values = computed.length > MAX_VALUES ? [merged(computed), ...UNKNOWN] : computed;
      return values;
    };
  }
}

function isLibrary(specifier: string): boolean {
  return isBuiltin(specifier) || /^momus(\/|$)/.test(specifier);
}

/** The exports of one statement, each as an object with one property. */
function exportsOf(statement: Node, scope: Scope): readonly Value[] {
  if ('exportKind' in statement && statement.exportKind === 'type') return [];
  if (statement.type === 'ExportDefaultDeclaration')
    return objectWith(
      'default',
      scope.lazy(() => evaluate(statement.declaration, scope)),
    );
  if (statement.type === 'ExportAllDeclaration')
    return scope
      .load(statement.source.value)
      .filter((value) => value.kind !== 'object' || !value.properties.has('default'));
  if (statement.type !== 'ExportNamedDeclaration') return [];
  const { declaration, specifiers, source } = statement;
  const declarators = declaration?.type === 'VariableDeclaration' ? declaration.declarations : [declaration];
  const names = declarators.flatMap((node) =>
    node && 'id' in node && node.id ? new Variables(scope).bind(node.id, () => []) : [],
  );
  return [
    ...names.flatMap((name) => objectWith(name, () => scope.lookUp(name))),
    ...specifiers.flatMap((specifier) => {
      if ('exportKind' in specifier && specifier.exportKind === 'type') return [];
      const local = () => ('local' in specifier ? evaluate(specifier.local, scope) : UNKNOWN);
      return objectWith(
        keyOf(specifier.exported),
        scope.lazy(source ? () => imported(scope.load(source.value), specifier) : local),
      );
    }),
  ];
}

let resolver: Resolver | undefined;

/** The source file that an import refers to. Undefined for missing files, data, and the modules of Momus and Node.js. */
export function resolveImport(specifier: string, importer: string): string | undefined {
  if (isLibrary(specifier)) return undefined;
  // The package's main module would load graceful-fs, which patches `node:fs`.
  resolver ??= createRequire(import.meta.url)('enhanced-resolve/lib/ResolverFactory').createResolver({
    fileSystem: fs,
    useSyncFileSystemCalls: true,
    extensions: ['.js', '.ts'],
    conditionNames: ['node', 'import', 'require'],
  }) as Resolver;
  try {
    const request = specifier.startsWith('file:') ? fileURLToPath(specifier) : specifier.split('?')[0]!;
    const file =
      resolveTypeScriptImport(REAL_FILES, request, importer) ??
      resolver.resolveSync({}, dirname(importer), request);
    // The resolver escapes a `#` in a path with a NUL character.
    return file && /\.[cm]?[jt]sx?$/.test(file) ? file.replaceAll('\0', '') : undefined;
  } catch {
    return undefined;
  }
}
