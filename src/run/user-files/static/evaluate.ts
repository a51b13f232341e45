// Evaluates expressions without running them. The analysis ignores the order of statements and the scope of blocks, so a variable
// has all values that its function assigns to it.

import type { CallExpression, Function as FunctionNode, Node } from '@babel/types';
import { dottedName, isFunction, isImportCall, keyOf, nodesIn } from './syntax.ts';
import {
  constant,
  definedProperty,
  eitherOf,
  type Lazy,
  merged,
  objectWith,
  property,
  type Scope,
  STANDARD,
  UNKNOWN,
  type Value,
} from './values.ts';

/** Functions that return the properties of their arguments. Compilers generate those with underscores. */
const COPIES = /^(Object\.(assign|freeze|seal)|__toCommonJS|__toESM|__importStar)$/;

/** Returns all values that an expression may have. */
export function evaluate(node: Node | null | undefined, scope: Scope): readonly Value[] {
  if (!node) return constant(undefined);
  const of = (child: Node | null | undefined) => evaluate(child, scope);
  if (isFunction(node))
    return [{ kind: 'function', node, enter: (args) => functionScope(node, args, scope) }];
  switch (node.type) {
    case 'StringLiteral':
    case 'NumericLiteral':
    case 'BooleanLiteral':
      return constant(node.value);
    case 'NullLiteral':
      return constant(null);
    case 'TemplateLiteral':
      return constant(node.quasis.map(({ value }) => value.cooked).join('…'));
    case 'Identifier':
      return node.name === 'undefined' ? constant(undefined) : scope.lookUp(node.name);
    case 'ArrayExpression':
      return [{ kind: 'array', items: scope.lazy(() => node.elements.flatMap(of)) }];
    case 'ObjectExpression':
      return [merged(node.properties.flatMap((member) => evaluateMember(member, scope)))];
    case 'MemberExpression':
    case 'OptionalMemberExpression': {
      const name = keyOf(node.property, node.computed);
      if (name !== undefined && dottedName(node.object) === 'process.env') return constant(process.env[name]);
      return dottedName(node) === 'exports' ? scope.lookUp('exports') : property(of(node.object), name);
    }
    case 'CallExpression':
      return scope.lazy(() => evaluateCall(node, scope))();
    case 'ClassDeclaration':
    case 'ClassExpression':
      // A class is represented by its instances.
      return [merged([...of(node.superClass), ...instanceMembers(node.body, scope)])];
    case 'NewExpression':
      if (/^(Map|Set)$/.test(dottedName(node.callee))) return [merged([])];
      return of(node.callee).flatMap((value) => (value.kind === 'function' ? UNKNOWN : [value]));
    case 'ConditionalExpression': {
      const condition = constantOf(node.test, scope);
      if (condition === undefined) return [...of(node.consequent), ...of(node.alternate)];
      return of(condition.value ? node.consequent : node.alternate);
    }
    case 'LogicalExpression': {
      const left = of(node.left);
      const keepsLeft = (value: unknown) =>
        ({ '&&': !value, '||': value, '??': value !== undefined && value !== null })[node.operator];
      const kept = left.filter((value) => value.kind !== 'constant' || keepsLeft(value.value));
      return left.every((value) => value.kind === 'constant' && kept.includes(value))
        ? left
        : [...kept, ...of(node.right)];
    }
    case 'BinaryExpression': {
      if (node.operator !== '===' && node.operator !== '!==') return STANDARD;
      const [left, right] = [constantOf(node.left, scope), constantOf(node.right, scope)];
      return left && right ? constant((left.value === right.value) === (node.operator === '===')) : UNKNOWN;
    }
    case 'UnaryExpression': {
      if (node.operator === 'void') return constant(undefined);
      const operand = node.operator === '!' ? constantOf(node.argument, scope) : undefined;
      return operand ? constant(!operand.value) : UNKNOWN;
    }
    case 'AssignmentExpression':
      return of(node.right);
    case 'SequenceExpression':
      return of(node.expressions.at(-1));
    case 'AwaitExpression':
      return of(node.argument);
    case 'TSAsExpression':
    case 'TSSatisfiesExpression':
    case 'TSNonNullExpression':
    case 'TSTypeAssertion':
      return of(node.expression);
    default:
      return UNKNOWN;
  }
}

/** The value of an expression, if it is certain. */
export function constantOf(node: Node, scope: Scope): { readonly value: unknown } | undefined {
  const [first, ...others] = evaluate(node, scope);
  return first?.kind === 'constant' && others.length === 0 ? first : undefined;
}

export function argumentsOf(call: CallExpression, scope: Scope): Lazy[] {
  return call.arguments.map((argument) => scope.lazy(() => evaluate(argument, scope)));
}

function evaluateMember(member: Node, scope: Scope): readonly Value[] {
  if (member.type === 'SpreadElement') return [eitherOf(evaluate(member.argument, scope))];
  if (!('key' in member && 'computed' in member)) return [];
  const value = () => ('value' in member ? evaluate(member.value, scope) : UNKNOWN);
  const isMethod = 'kind' in member && member.kind === 'method';
  return objectWith(
    keyOf(member.key, Boolean(member.computed)),
    scope.lazy(isMethod ? () => evaluate(member, scope) : value),
  );
}

/** The members of a class, and the properties that its methods give to `this`. */
function instanceMembers(body: Node, scope: Scope): readonly Value[] {
  return nodesIn(body, { entersFunctions: true }).flatMap((node) => {
    if (node.type === 'CallExpression') return node.arguments[0]?.type === 'ThisExpression' ? UNKNOWN : [];
    if (node.type === 'MemberExpression' && node.object.type === 'ThisExpression')
      return objectWith(keyOf(node.property, node.computed), () => UNKNOWN);
    if (node.type === 'TSParameterProperty') return objectWith(keyOf(node.parameter), () => UNKNOWN);
    return node.type.startsWith('Class') ? evaluateMember(node, scope) : [];
  });
}

function evaluateCall(call: CallExpression, scope: Scope): readonly Value[] {
  const args = argumentsOf(call, scope);
  if (isImportCall(call))
    return (args[0]?.() ?? []).flatMap((name) =>
      name.kind === 'constant' ? scope.load(String(name.value)) : UNKNOWN,
    );
  if (COPIES.test(dottedName(call.callee))) return [merged(args.flatMap((argument) => argument()))];
  return evaluate(call.callee, scope).flatMap((callee) => {
    if (callee.kind !== 'function') return callee.kind === 'library' ? [callee] : UNKNOWN;
    const { body } = callee.node;
    const inner = callee.enter(args);
    if (body.type !== 'BlockStatement') return evaluate(body, inner);
    return nodesIn(body).flatMap((node) =>
      node.type === 'ReturnStatement' ? evaluate(node.argument, inner) : [],
    );
  });
}

function functionScope({ params, body }: FunctionNode, args: readonly Lazy[], outer: Scope): Scope {
  const scope = new Variables(outer);
  for (const [i, parameter] of params.entries()) scope.bind(parameter, args[i] ?? (() => UNKNOWN));
  for (const node of nodesIn(body)) scope.add(node);
  return scope;
}

/** The variables of a module or a function call. */
export class Variables implements Scope {
  readonly load: Scope['load'];
  readonly lazy: Scope['lazy'];
  private readonly outer: Scope;
  private readonly assigned = new Map<string, Lazy[]>();
  /** The properties that are added to the value of each variable. */
  private readonly added = new Map<string, Lazy[]>();
  private readonly declared = new Set<string>();

  constructor(outer: Scope) {
    this.outer = outer;
    this.load = outer.load;
    this.lazy = outer.lazy;
  }

  lookUp(name: string): readonly Value[] {
    const own = this.assigned.get(name)?.flatMap((value) => value()) ?? [];
    const values = this.declared.has(name) ? own : [...this.outer.lookUp(name), ...own];
    const added = this.added.get(name)?.flatMap((value) => value()) ?? [];
    if (added.length === 0 || (values.length > 0 && values.every(({ kind }) => kind === 'constant')))
      return values;
    const objects = values.filter(({ kind }) => kind === 'object');
    return [
      ...values.filter(({ kind }) => kind !== 'object'),
      eitherOf([eitherOf(objects), ...added], { mayLack: false }),
    ];
  }

  /** Declares the variables of a pattern, and returns their names. */
  bind(pattern: Node, value: Lazy): string[] {
    switch (pattern.type) {
      case 'Identifier':
        this.declared.add(pattern.name);
        this.assign(pattern.name, value);
        return [pattern.name];
      case 'AssignmentPattern':
        return this.bind(pattern.left, () => [...value(), ...evaluate(pattern.right, this)]);
      case 'ObjectPattern':
        return pattern.properties.flatMap((part) =>
          part.type === 'RestElement'
            ? this.bind(part.argument, value)
            : this.bind(part.value, () => property(value(), keyOf(part.key, part.computed))),
        );
      case 'ArrayPattern':
        return pattern.elements.flatMap((part) => (part ? this.bind(part, () => UNKNOWN) : []));
      case 'RestElement':
        return this.bind(pattern.argument, () => UNKNOWN);
      default:
        return [];
    }
  }

  /** Records the declaration or the assignment that a node makes, if any. */
  add(node: Node): void {
    const of = (child: Node | null | undefined) => () => evaluate(child, this);
    if (node.type === 'VariableDeclarator') this.bind(node.id, node.init ? of(node.init) : () => UNKNOWN);
    else if ((node.type === 'FunctionDeclaration' || node.type === 'ClassDeclaration') && node.id)
      this.bind(node.id, of(node));
    else if (node.type === 'ImportDeclaration')
      for (const specifier of node.specifiers)
        this.bind(specifier.local, () => imported(this.load(node.source.value), specifier));
    else if (
      node.type === 'TSImportEqualsDeclaration' &&
      node.moduleReference.type === 'TSExternalModuleReference'
    ) {
      const { value } = node.moduleReference.expression;
      this.bind(node.id, () => this.load(value));
    } else if (node.type === 'TSExportAssignment') this.assign('exports', of(node.expression));
    else if (node.type === 'ExpressionStatement' && node.expression.type === 'CallExpression')
      this.addEffects(node.expression);
    else this.addAssignment(node);
  }

  /** Records the assignment to a variable or to its properties that a node makes, if any. */
  addAssignment(node: Node): void {
    if (node.type === 'AssignmentExpression') {
      const { left, right } = node;
      const value = this.lazy(() => evaluate(right, this));
      this.assign(dottedName(left), value);
      if (left.type === 'MemberExpression')
        this.addProperties(dottedName(left.object), () =>
          objectWith(keyOf(left.property, left.computed), value),
        );
    }
    if (node.type !== 'CallExpression') return;
    const callee = dottedName(node.callee);
    const [first, second, ...rest] = node.arguments;
    if (second === undefined) return;
    const target = dottedName(first);
    if (callee === 'Object.assign')
      this.addProperties(target, () => [second, ...rest].flatMap((part) => evaluate(part, this)));
    else if (callee === 'Object.defineProperty')
      this.addProperties(target, () => objectWith(keyOf(second, true), () => UNKNOWN));
    // tsc, esbuild and SWC compile `export` to these calls.
    else if (/(__exportStar|_export_star)$/.test(callee))
      this.addProperties(dottedName(second), () => evaluate(first, this));
    else if (callee === '__reExport') this.addProperties(target, () => evaluate(second, this));
    else if (/^_?_export$/.test(callee))
      this.addProperties(target, () =>
        [...merged(evaluate(second, this)).properties.keys()].flatMap((name) =>
          objectWith(name, () => UNKNOWN),
        ),
      );
  }

  /** Records that a function which is called for its effects may add properties to its first argument. */
  private addEffects({ callee, arguments: [first] }: CallExpression): void {
    if (callee.type === 'Identifier' && first?.type === 'Identifier')
      this.addProperties(first.name, () => UNKNOWN);
  }

  private addProperties(name: string, value: Lazy): void {
    this.assign(name, value, this.added);
  }

  private assign(name: string, value: Lazy, table = this.assigned): void {
    if (!table.has(name)) table.set(name, []);
    table.get(name)!.push(this.lazy(value));
  }
}

/** Selects the export that an import or a re-export names. The default export of a CommonJS module is its `exports`. */
export function imported(exports: readonly Value[], specifier: Node): readonly Value[] {
  if (specifier.type.endsWith('NamespaceSpecifier')) return exports;
  const name =
    specifier.type === 'ImportSpecifier'
      ? keyOf(specifier.imported)
      : specifier.type === 'ExportSpecifier'
        ? keyOf(specifier.local)
        : 'default';
  return name === 'default' && definedProperty(exports, name).length === 0
    ? exports
    : property(exports, name);
}
