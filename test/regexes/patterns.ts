import type { Node } from '@babel/types';
import { dottedName, nodesIn, parseSource } from '../../src/run/user-files/static/syntax.ts';
import type { SourceFile } from '../source-files.ts';

export interface Pattern {
  readonly place: string;
  readonly source: string;
  readonly flags: string;
}

/** The regular expressions of a file. In a template that is passed to `RegExp`, each substitution counts as a letter. */
export function patternsIn({ path, text }: Pick<SourceFile, 'path' | 'text'>): Pattern[] {
  return nodesIn(parseSource(path, text), { entersFunctions: true }).flatMap((node) => {
    const place = `${path}:${node.loc?.start.line}`;
    if (node.type === 'RegExpLiteral') return [{ place, source: node.pattern, flags: node.flags }];
    if (node.type !== 'NewExpression' || dottedName(node.callee) !== 'RegExp') return [];
    const [source, flags = ''] = node.arguments.map(textOf);
    return source === undefined ? [] : [{ place, source, flags: flags.replaceAll('x', '') }];
  });
}

function textOf(node: Node): string | undefined {
  if (node.type === 'TemplateLiteral') return node.quasis.map(({ value }) => value.cooked).join('x');
  if (node.type === 'TaggedTemplateExpression')
    return node.quasi.quasis.map(({ value }) => value.raw).join('x');
  return node.type === 'StringLiteral' ? node.value : undefined;
}
