import { existsSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Command } from 'commander';
import { expect, test } from 'vitest';
import { programFor } from '../../src/cli/program.ts';
import { processTerminal } from '../../src/cli/terminal/terminal.ts';
import { ROOT } from '../source-files.ts';
import { NEEDS } from './needs.ts';
import {
  type Block,
  blocksIn,
  commandsOf,
  contentOf,
  filesOf,
  MANUAL,
  needsOf,
  PAGES,
  textOf,
} from './page.ts';

const BLOCKS = PAGES.flatMap((page) => blocksIn(textOf(page)).map((block) => ({ page, block })));

test('every JavaScript and TypeScript block is a file that a command on its page uses', () => {
  const unused = PAGES.flatMap((page) =>
    unusedIn(blocksIn(textOf(page))).map(({ start }) => `${page}:${start}`),
  );
  expect(unused).toEqual([]);
});

test('different examples have different file names', () => {
  const first = new Map<string, string>();
  const clashes = MANUAL.flatMap((page) =>
    Object.entries(filesOf(page)).flatMap(([file, content]) => {
      if (!first.has(file)) first.set(file, content);
      return first.get(file) === content ? [] : [`${page}: ${file}`];
    }),
  );
  expect(clashes).toEqual([]);
});

test('a command with a prompt is in a console block, so that it is run', () => {
  const unrun = BLOCKS.filter(
    ({ block }) => block.language !== 'console' && block.lines.some((line) => line.startsWith('$ ')),
  );
  expect(unrun.map(({ page, block }) => `${page}:${block.start}`)).toEqual([]);
});

test('requirements of examples are known, and their packages are development dependencies', () => {
  const isKnown = (need: string) =>
    need.startsWith('npm:') ? existsSync(join(ROOT, 'node_modules', need.slice(4))) : need in NEEDS;
  expect(BLOCKS.flatMap(({ block }) => needsOf(block)).filter((need) => !isKnown(need))).toEqual([]);
});

test('commands that are not run use real subcommands and flags', async () => {
  const program = await programFor([], processTerminal(), () => {});
  const lines = BLOCKS.filter(({ block }) => block.language === 'sh').flatMap(({ page, block }) =>
    [
      ...block.lines
        .join('\n')
        .replaceAll('\\\n', ' ')
        .replace(/'[^'\n]*'|"[^"\n]*"/g, 'TEXT')
        .replace(/(^|\s)#.*/gm, '')
        .matchAll(/(?:^|\s)momus +([^\n;&]+)/g),
    ].map(([, line = '']) => ({ page, line })),
  );
  expect(lines.length).toBeGreaterThan(20);
  const unknown = lines.flatMap(({ page, line }) =>
    unknownIn(line, program).map((word) => `${page}: ${word} in: momus ${line}`),
  );
  expect(unknown).toEqual([]);
});

test('the manual shows the files of `momus init` as they are written', () => {
  const shown = Object.assign({}, ...PAGES.map(filesOf)) as Record<string, string>;
  const withoutHeader = (text: string) => text.replace(/^(\/\/.*\n)+/, '');
  const files = readdirSync(join(ROOT, 'examples/service'));
  expect(files.map((file) => withoutHeader(shown[file] ?? ''))).toEqual(
    files.map((file) => withoutHeader(textOf(`examples/service/${file}`))),
  );
});

test('the cluster tutorial shows the whole module of `momus init server`', () => {
  const prose = textOf('docs/test-a-cluster.md').replace(/^```[\s\S]*?^```$/gm, '');
  const excerpts = prose.match(/(?<=^ {4}).+/gm);
  expect(excerpts).toEqual(textOf('examples/server/kv.mjs').match(/.+/g));
});

/** The scripts that no later command reaches, directly or through other files, before they are replaced. */
function unusedIn(blocks: readonly Block[]): Block[] {
  const files = new Map<string, Block>();
  const used = new Set<Block>();
  const commands: string[] = [];
  for (const block of blocks) {
    if (block.file !== undefined) files.set(basename(block.file), block);
    const lines = commandsOf(block).map(({ line }) => line);
    commands.push(...lines);
    // A replay runs the files of an earlier command again. A set also iterates over what is added meanwhile.
    const texts = new Set(lines.some((line) => line.includes('momus replay ')) ? commands : lines);
    for (const text of texts)
      for (const [name, file] of files) {
        if (!text.split(/[^\w.-]+/).includes(name)) continue;
        used.add(file);
        texts.add(contentOf(file));
      }
  }
  return blocks.filter(
    (block) => /^(m?[jt]s|javascript|typescript)$/.test(block.language) && !used.has(block),
  );
}

/** The subcommand and flags of a command line that Momus does not have. Capitals and brackets mark placeholders. */
function unknownIn(line: string, program: Command): string[] {
  const words = line.split(/ -- | \| /)[0]!.split(/[\s[\]|]+/);
  const name = words.find((word) => word !== '' && !word.startsWith('-'));
  const flags = words.filter((word) => /^--?[a-z]/.test(word)).map((word) => word.split('=')[0]!);
  const isAny = name === undefined || name === 'help' || /^[A-Z<]/.test(name);
  const commands = isAny
    ? [program, ...program.commands]
    : program.commands.filter((one) => one.name() === name);
  if (commands.length === 0) return [name!];
  const known = commands
    .flatMap((command) => [command, ...command.commands])
    .flatMap(({ options }) => options.flatMap(({ long, short }) => [long, short]));
  return flags.filter((flag) => flag !== '--help' && !known.includes(flag));
}
