// @module-tag slow
// @module-tag traced

import { describe, expect, test } from 'vitest';
import { inProject } from '../../../cli/in-project.ts';
import { GCC, TRACING } from '../../../suite/requirements.ts';
import { projectWith } from '../../hosts/project-with.ts';
import { keepProjects } from '../../node/project.ts';
import { build } from '../behaviours/build.ts';

keepProjects();

/** Runs `momus test` with the program `features` and one more file. Returns the output on one line. */
async function outputOf(file: string, text: string, ...flags: string[]): Promise<string> {
  const cwd = projectWith([], { [file]: text });
  build('features', cwd, import.meta.dirname);
  return (await inProject(cwd, 'test', file, ...flags)).text;
}

const functionTest = (body: string, ...flags: string[]) =>
  outputOf(
    'it.test.mjs',
    `import { test } from 'momus/test'; test('it', async ({ host, sleep }) => { ${body} });`,
    ...flags,
  );

describe.runIf(TRACING.isMet() && GCC.isMet())('the failure of a traced program', () => {
  test('names its fatal signal, and suggests --stacks', async () => {
    const output = await functionTest(
      "await host('db').start('sh', '-c', 'sleep 6; kill -SEGV $$'); await sleep('3 s');",
    );
    expect(output).toMatch(/db crashed once: sh was ended by SIGSEGV in [^:]+: it printed nothing/);
    expect(output).toContain('--stacks');
  });

  test('lists the refused calls if it was not ready yet', async () => {
    const output = await functionTest("await host('db').start('./features', 'openat2', 'work', 'abort');");
    expect(output).toMatch(
      /features on db ended with exit code 134 \(SIGABRT\) before it was ready: it printed nothing; system calls that Momus had refused: openat2 /,
    );
    expect(output).toContain('--stacks');
  });

  test('of a command has neither a list nor a hint if it exits by itself', async () => {
    const output = await functionTest("await host('db').run('./features', 'openat2', 'work', 'fail');");
    expect(output).toContain('features on db ended with exit code 1: it printed nothing');
    expect(output).not.toMatch(/refused|--stacks/);
  });
});

test.runIf(TRACING.isMet() && GCC.isMet())(
  'a probe for io_uring that the program survives is only a note',
  async () => {
    const output = await functionTest(
      "await host('db').start('./features', 'io_uring', 'listen', 'accept');",
      '--strict',
    );
    expect(output).toContain('✓ valid note: features ran without io_uring');
  },
);
