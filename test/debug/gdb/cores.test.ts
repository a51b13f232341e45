// @module-tag slow
import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { beforeAll, describe, expect, test, vi } from 'vitest';
import { momus } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { ROOT } from '../../source-files.ts';
import { program } from '../../suite/requirements.ts';
import { batch, CAN_DEBUG, storeRuns } from './kv-project.ts';

const GO = `package main
import "time"
func wait(c chan int) { <-c }
func main() {
  c := make(chan int)
  for i := 0; i < 2; i++ { go wait(c) }
  time.Sleep(2 * time.Second)
  panic("stuck")
}`;

const temporary = temporaryFolder();

describe.runIf(CAN_DEBUG)('replay --core and --stacks', { tags: ['needs-x64'] }, () => {
  let store: string;
  beforeAll(async () => {
    mkdirSync(temporary('node_modules'));
    symlinkSync(ROOT, temporary('node_modules/momus'));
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

  test.runIf(program('go').isMet())(
    'all goroutines of a stripped Go program are shown at its panic',
    async () => {
      writeFileSync(temporary('stuck.go'), GO);
      execFileSync('go', ['build', '-ldflags=-s -w', 'stuck.go'], { cwd: temporary('.') });
      const { out } = await stacksOf('stuck');
      expect(out).toMatch(
        /exits with code 2\n {2}goroutine 1 \[running\](\n {4}#.*)* main\.main at .*stuck\.go:8$/m,
      );
      expect(out).toMatch(/goroutines \d+, \d+ \[waiting\](\n {4}#.*)* main\.wait at .*stuck\.go:3$/m);
    },
  );

  /** Runs a program in a function test until it crashes, and replays that. */
  async function stacksOf(name: string) {
    const file = temporary(`${name}.test.mjs`);
    const body = `async ({ host, sleep }) => { await host('a').start('./${name}'); await sleep('5 s'); }`;
    writeFileSync(file, `import { test } from 'momus/test';\ntest('it', ${body});`);
    await momus('test', file, '--seed=1', store);
    return momus('replay', `${name}.test-it-1`, '--stacks', store);
  }

  test.each([
    [['--core', '--process=db'], /--core: no traced process "db" runs at .*; running: n1 kv \(PID 101\)/],
    [['--core', '--node=n9'], /--node: unknown value "n9"/],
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
