// @module-tag slow
import { execFileSync } from 'node:child_process';
import { beforeAll, describe, expect, test, vi } from 'vitest';
import { momus } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { batch, CAN_DEBUG, storeRuns } from './kv-project.ts';

const temporary = temporaryFolder();

describe.runIf(CAN_DEBUG)('replay --core and --stacks', () => {
  let store: string;
  beforeAll(async () => {
    store = await storeRuns(temporary('.'));
  });

  test('gdb reads variables and all threads from the core at the violation, and the run is unchanged', async () => {
    const { out } = await momus('replay', 'kv-1', '--core', store);
    expect(out).toContain('✓ the same run');
    const files = /^ {2}gdb (\S+) (\S+n1-kv-101\.core)$/m.exec(out)!.slice(1);
    const commands = batch('p store.first_bad', 'thread apply all bt', 'thread 2', 'p requests > 0');
    const shown = execFileSync('gdb', [...commands, ...files], { encoding: 'utf8', stdio: 'pipe' });
    expect(shown).toMatch(/^\$1 = 7$[\s\S]*^\$2 = 1$/m);
    // All threads but the main one wait in a patched `read`.
    const threads = shown.match(/^Thread \d+ /gm)!.length;
    expect(threads).toBeGreaterThan(5);
    expect(shown.match(/ in serve \(/g)).toHaveLength(threads - 1);
    expect(shown).toContain(' in main (');
  });

  test('a crashed server is shown at its fatal signal', async () => {
    const { out } = await momus('replay', 'kv-2', '--stacks', store);
    expect(out).toMatch(
      /^n1 kv \(PID 101\) at .*, killed by SIGSEGV\n {2}thread \d+\n {4}#0 {2}put \(key=\d.*kv\.c:15$/m,
    );
    expect(out).toMatch(/^ {2}threads \d+, \d+/m);
    expect(out).toContain('✓ the same run');
  });

  test.each([
    [['--core', '--process=db'], /--core: no traced process "db" runs at .*; running: n1 kv \(PID 101\)/],
    [['--stacks', '--at=1h'], /--stacks: the run was over before 3600/],
    [['--core', '--node=n9'], /--node: no "n9"/],
    [['--core', '--inspect'], /--inspect: cannot be combined with --core/],
    [['--process=kv'], /--process: selects a traced process/],
  ])('%s is rejected', async (flags, message) => {
    expect((await momus('replay', 'kv-1', ...flags, store)).err).toMatch(message);
  });

  test('a directory that cannot be created is reported', async () => {
    const { err } = await momus('replay', 'kv-1', `--core=${temporary('kv.c')}`, store);
    expect(err).toMatch(/--core: can't write .*EEXIST/);
  });

  test('--stacks says how to get gdb', async () => {
    vi.stubEnv('PATH', '/nowhere');
    const { err } = await momus('replay', 'kv-1', '--stacks', store).finally(vi.unstubAllEnvs);
    expect(err).toContain('apt-get install gdb');
  });
});
