import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../source-files.ts';

/** A fenced code block. */
export interface Block {
  readonly language: string;
  readonly lines: readonly string[];
  /** Index in the page of the block's first line, after the opening fence. */
  readonly start: number;
  /** The file that the block defines, if its first line is a comment with a file name. */
  readonly file: string | undefined;
  /** The HTML comments just before the block, such as `exit 1`. */
  readonly directives: readonly string[];
}

/** A command of a `console` block. */
export interface Command {
  readonly line: string;
  /** The output that the page shows. */
  readonly shown: readonly string[];
  /** Index in the page of the first line of `shown`. */
  readonly start: number;
}

/** The hand-written pages of the manual, without the generated appendix. */
export const MANUAL: readonly string[] = readdirSync(join(ROOT, 'docs'))
  .filter((name) => name.endsWith('.md') && name !== 'api.md')
  .map((name) => `docs/${name}`);

export const README = 'README.md';

/** The pages whose examples are tests. */
export const PAGES: readonly string[] = [README, ...MANUAL, 'skills/momus/SKILL.md'];

export function textOf(page: string): string {
  return readFileSync(join(ROOT, page), 'utf8');
}

/** The fenced blocks of a page, in order. */
export function blocksIn(text: string): Block[] {
  return [...text.matchAll(/((?:^<!--.*-->\n+)*)^```(\w*)\n([\s\S]*?)^```$/gm)].map(
    ({ 1: comments = '', 2: language = '', 3: code = '', index }) => ({
      language,
      lines: code.split('\n').slice(0, -1),
      start: text.slice(0, index + comments.length).split('\n').length,
      file: /^(?:\/\/|#|;) ([\w./-]+\.\w+)\n/.exec(code)?.[1],
      directives: [...comments.matchAll(/<!--(.*?)-->/g)].map(([, directive = '']) => directive.trim()),
    }),
  );
}

/** The content of the file that a block defines. The name comment stays, so that line numbers match the page. */
export function contentOf({ lines, file = '' }: Block): string {
  // JSON has no comments, and a shebang must come first.
  const dropsName = /\.jsonl?$/.test(file) || lines[1]?.startsWith('#!') === true;
  return `${lines.slice(dropsName ? 1 : 0).join('\n')}\n`;
}

/** The files that a page defines, by name. A later version replaces an earlier one. */
export function filesOf(page: string): Record<string, string> {
  const blocks = blocksIn(textOf(page));
  return Object.fromEntries(blocks.flatMap((block) => (block.file ? [[block.file, contentOf(block)]] : [])));
}

/** The commands of a `console` block. A backslash continues a command on the next line. */
export function commandsOf({ language, lines, start }: Block): Command[] {
  if (language !== 'console') return [];
  const prompts = lines.flatMap((line, index) => (line.startsWith('$ ') ? [index] : []));
  return prompts.map((prompt, nth) => {
    let end = prompt + 1;
    while (lines[end - 1]!.endsWith('\\')) end++;
    return {
      line: lines.slice(prompt, end).join('\n').slice(2),
      shown: lines.slice(end, prompts[nth + 1]),
      start: start + end,
    };
  });
}

/** The requirements in the block's `<!-- needs: ... -->`. */
export function needsOf({ directives }: Block): string[] {
  return directives.flatMap((directive) => /^needs: (.*)/.exec(directive)?.[1]?.split(/,\s*/) ?? []);
}
