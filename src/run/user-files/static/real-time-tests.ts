import type { CallExpression, Node } from '@babel/types';
import type { WorldKind } from '../../../core/world/world.ts';
import { isRealWorld } from '../../../worlds/hosts/real-time/providers.ts';
import { argumentsOf, constantOf, evaluate, Variables } from './evaluate.ts';
import { ModuleGraph, resolveImport } from './module-graph.ts';
import { childrenOf, dottedName, isFunction, isImportCall } from './syntax.ts';
import { definedProperty, itemsOf, type Lazy, type Scope, type Value } from './values.ts';

/** A call of `test` from `momus/test`. */
interface Declaration {
  readonly title: string | undefined;
  readonly marks: readonly string[];
  readonly isRealTime: boolean;
}

/**
 * Whether the source of a test file shows that a test which would run has a real-time `world` or the option `running`. `selection` is
 * the name of the chosen test, or a part of that name. Throws a `UsageError` for a syntax error.
 */
export function asksForRealTime(file: string, selection?: string): boolean {
  const finder = new DeclarationFinder();
  finder.visitFile(file);
  const all = finder.declarations;
  const groups = [
    all.filter(({ title }) => title !== undefined && title === selection?.split(' > ').at(-1)),
    all.filter(({ title }) => selection !== undefined && title?.includes(selection)),
    all.filter(({ marks }) => marks.includes('only')),
    all.filter(({ marks }) => !marks.includes('skip')),
  ];
  return groups.find((group) => group.length > 0)?.some(({ isRealTime }) => isRealTime) ?? false;
}

/** Follows the code that runs while a file loads: its imports, the functions that it calls, and the callbacks of groups and loops. */
class DeclarationFinder {
  readonly declarations: Declaration[] = [];
  private readonly graph = new ModuleGraph();
  private readonly files = new Set<string>();
  private readonly activeFunctions = new Set<Node>();

  visitFile(file: string): void {
    if (this.files.has(file)) return;
    this.files.add(file);
    const { program, scope } = this.graph.moduleAt(file);
    const imports: string[] = [];
    this.visit(program, scope, imports);
    for (const specifier of imports) {
      const path = resolveImport(specifier, file);
      if (path !== undefined && !path.includes('node_modules')) this.visitFile(path);
    }
  }

  private visit(node: Node | null | undefined, scope: Scope, imports: string[] = []): void {
    if (!node || isFunction(node)) return;
    if (node.type === 'IfStatement' || node.type === 'ConditionalExpression') {
      const condition = constantOf(node.test, scope);
      if (condition !== undefined)
        this.visit(condition.value ? node.consequent : node.alternate, scope, imports);
    } else if (node.type === 'LogicalExpression') {
      const condition = constantOf(node.left, scope);
      if (condition !== undefined && Boolean(condition.value) === (node.operator === '&&'))
        this.visit(node.right, scope, imports);
    } else if (node.type === 'ForOfStatement' && node.left.type === 'VariableDeclaration') {
      for (const item of itemsOf(evaluate(node.right, scope))) {
        const iteration = new Variables(scope);
        iteration.bind(node.left.declarations[0]!.id, () => [item]);
        this.visit(node.body, iteration, imports);
      }
    } else if (node.type === 'ImportDeclaration') imports.push(node.source.value);
    else {
      if (node.type === 'CallExpression') this.visitCall(node, scope, imports);
      for (const child of childrenOf(node)) this.visit(child, scope, imports);
    }
  }

  private visitCall(call: CallExpression, scope: Scope, imports: string[]): void {
    const args = argumentsOf(call, scope);
    const name = dottedName(call.callee);
    if (isImportCall(call)) imports.push(textOf(args[0]) ?? '');
    else if (/^(describe|suite)(\.only)?$/.test(name)) this.enter(args.at(-1)?.() ?? [], []);
    else if (/\.(forEach|map)$/.test(name) && call.callee.type === 'MemberExpression') {
      for (const item of itemsOf(evaluate(call.callee.object, scope)))
        this.enter(args[0]?.() ?? [], [() => [item]]);
    } else {
      const callees = scope.lazy(() => evaluate(call.callee, scope))();
      const marks = callees.flatMap((value) =>
        value.kind === 'library' && value.module === 'momus/test' ? value.path : [],
      );
      if (!marks.includes('test')) this.enter(callees, args);
      else if (args.length > 1)
        this.declarations.push({
          title: textOf(args[0]),
          marks,
          isRealTime: args[1]!().length > 0 && args[1]!().every(selectsRealTime),
        });
    }
  }

  private enter(callees: readonly Value[], args: readonly Lazy[]): void {
    for (const callee of callees) {
      if (callee.kind !== 'function' || this.activeFunctions.has(callee.node)) continue;
      this.activeFunctions.add(callee.node);
      this.visit(callee.node.body, callee.enter(args));
      this.activeFunctions.delete(callee.node);
    }
  }
}

function textOf(argument: Lazy | undefined): string | undefined {
  const [first] = argument?.() ?? [];
  return first?.kind === 'constant' ? String(first.value) : undefined;
}

function selectsRealTime(options: Value): boolean {
  const isUnset = (value: Value) => value.kind === 'constant' && (value.value ?? 'auto') === 'auto';
  const worlds = definedProperty([options], 'world');
  if (!worlds.every(isUnset))
    return worlds.every((world) => world.kind === 'constant' && isRealWorld(world.value as WorldKind));
  const running = definedProperty([options], 'running');
  return running.length > 0 && !running.some(isUnset);
}
