// Runs the examples of a page from top to bottom, in a fresh project:
//
// - A block whose first line is a comment with a file name is written to that file.
// - In a `console` block each `$ ` line is run. The lines after it must be printed in that order; `...` elides.
// - The exit code must be 1 if a shown line starts with ✗, 2 if one starts with ?, and otherwise 0.
// - Comments before a block: `<!-- exit 1 -->`, `<!-- needs: postgres, npm:pg -->` (see needs.ts), and
//   `<!-- real time -->`, which compares only the exit code.
//
// MOMUS_UPDATE_DOCS=1 rewrites outdated output from the real run, and replaces a line `OUTPUT` with the whole output.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../source-files.ts';
import { nightlyUnless } from '../suite/tags.ts';
import { NEEDS } from './needs.ts';
import {
  type Block,
  blocksIn,
  type Command,
  commandsOf,
  contentOf,
  needsOf,
  PAGES,
  README,
  textOf,
} from './page.ts';
import { Project, type Ran } from './project.ts';
import { exitCodeOf, firstMissing, isPlaceholder, updated, verdictsIn } from './shown-output.ts';

const IS_UPDATING = process.env.MOMUS_UPDATE_DOCS === '1';
/** A page runs several commands, on a machine that may be busy. */
const TIMEOUT = 900_000;

/** Declares a test for each page with commands: the pages that need root, or all the others. test/e2e/readme.test.ts runs the README. */
export function testPages({ needRoot }: { readonly needRoot: boolean }): void {
  for (const page of PAGES.filter((one) => one !== README)) {
    const blocks = blocksIn(textOf(page));
    if (blocks.flatMap(commandsOf).length > 0 && blocks.flatMap(needsOf).includes('root') === needRoot)
      testPage(page);
  }
}

/**
 * Declares the test of a page. `momus` returns the directory of the package that the examples use. Each commit runs only the README,
 * whose commands the tutorials repeat.
 */
export function testPage(page: string, momus: () => string = () => ROOT): void {
  const blocks = blocksIn(textOf(page));
  const needs = [...new Set(blocks.flatMap(needsOf))];
  const name = needs.length === 0 ? page : `${page} (needs ${needs.join(', ')})`;
  const { tags } = nightlyUnless(page === README);
  if (needs.includes('root')) tags.push('needs-tun');
  test(name, { timeout: TIMEOUT, tags }, async ({ skip }) => {
    const packages = needs.flatMap((need) => /^npm:(.*)/.exec(need)?.[1] ?? []);
    expect(await mismatchesOf(page, blocks.filter(canRun), new Project(packages, momus()))).toBe('');
    skip(!blocks.every(canRun), 'this machine cannot run all examples of the page');
  });
}

function canRun(block: Block): boolean {
  return needsOf(block).every((need) => (NEEDS[need] ?? []).every((requirement) => requirement.isMet()));
}

/** Runs the blocks, and describes each command whose result differs from the page. */
async function mismatchesOf(page: string, blocks: readonly Block[], project: Project): Promise<string> {
  const mismatches: string[] = [];
  const updates: (readonly [outdated: Command, shown: readonly string[]])[] = [];
  for (const block of blocks) {
    if (block.file !== undefined) project.write(block.file, contentOf(block));
    for (const command of commandsOf(block)) {
      const ran = withoutProgress(await project.run(command.line));
      let { shown } = command;
      if (IS_UPDATING && isOutdated(block, shown, ran)) {
        shown = updated(shown, ran.printed);
        // A changed verdict needs a change of the text around it, so it is reported and not written.
        if (isPlaceholder(command.shown) || ran.exitCode === expectedExit(block, command.shown))
          updates.unshift([command, shown]);
        else shown = command.shown;
      }
      const mismatch = mismatchOf(block, shown, ran);
      if (mismatch !== undefined)
        mismatches.push(
          `${page}:${command.start}: ${mismatch}\n$ ${command.line}\n${ran.printed.join('\n')}`,
        );
    }
  }
  if (updates.length > 0) {
    const lines = textOf(page).split('\n');
    for (const [outdated, shown] of updates) lines.splice(outdated.start, outdated.shown.length, ...shown);
    writeFileSync(join(ROOT, page), lines.join('\n'));
  }
  return mismatches.join('\n\n');
}

/** Progress lines appear only on a slow machine. */
function withoutProgress(ran: Ran): Ran {
  return {
    ...ran,
    printed: ran.printed.filter((line) => !/^[\d,]+ of [\d,]+ [a-z ]+(, about .+ left)?$/.test(line)),
  };
}

function isOutdated(block: Block, shown: readonly string[], { printed }: Ran): boolean {
  return isPlaceholder(shown) || (!isRealTime(block) && firstMissing(shown, printed) !== undefined);
}

function mismatchOf(block: Block, shown: readonly string[], { exitCode, printed }: Ran): string | undefined {
  const expected = expectedExit(block, shown);
  if (exitCode !== expected) return `exit code ${exitCode}, expected ${expected}`;
  if (isPlaceholder(shown)) return 'no output is shown yet; MOMUS_UPDATE_DOCS=1 fills it in';
  if (isRealTime(block)) return undefined;
  // A run of an installed server or interpreter depends on its version, but the verdict must not.
  const isPortable = needsOf(block).every((need) => need.startsWith('npm:'));
  const missing = firstMissing(isPortable ? shown : verdictsIn(shown), printed);
  return missing === undefined ? undefined : `not printed (MOMUS_UPDATE_DOCS=1 updates it): ${missing}`;
}

function expectedExit({ directives }: Block, shown: readonly string[]): number {
  const declared = directives.find((directive) => directive.startsWith('exit '));
  return declared === undefined ? exitCodeOf(shown) : Number(declared.slice('exit '.length));
}

function isRealTime({ directives }: Block): boolean {
  return directives.includes('real time');
}
