// @module-tag slow
// Naming the frames of a crash loads Momus's own resources, such as its Rust demangler, in the middle of a run.
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { inProject } from '../../cli/in-project.ts';
import { GCC, GO, PYTHON, program, RUST, TRACING } from '../../suite/requirements.ts';
import { projectWith } from '../hosts/project-with.ts';
import { keepProjects } from '../node/project.ts';

keepProjects();

const LANGUAGES = [
  {
    language: 'C',
    needs: GCC,
    file: ['server.c', 'int main(void) { *(volatile int *)0 = 1; }'],
    build: ['gcc', 'server.c', '-o', 'server'],
    says: 'SIGSEGV',
  },
  {
    language: 'Go',
    needs: GO,
    file: ['server.go', 'package main\nvar p *int\nfunc main() { *p = 1 }'],
    build: ['go', 'build', '-o', 'server', 'server.go'],
    says: 'nil pointer dereference',
  },
  {
    language: 'Rust',
    needs: RUST,
    file: ['server.rs', 'fn main() { panic!("the log is out of order") }'],
    build: ['rustc', '-C', 'panic=abort', 'server.rs'],
    says: 'SIGABRT: panicked at server.rs:1:13: the log is out of order',
  },
  {
    language: 'Java',
    needs: program('javac', 'default-jdk-headless'),
    file: ['Server.java', 'class Server { public static void main(String[] a) { a[1].length(); } }'],
    build: ['javac', 'Server.java'],
    command: ['java', '-cp', '.', 'Server'],
    says: 'ArrayIndexOutOfBoundsException',
  },
  {
    language: 'Python',
    needs: PYTHON,
    file: ['server.py', 'import os\nos.abort()'],
    command: ['/usr/bin/python3', '-S', 'server.py'],
    says: 'SIGABRT',
  },
];

for (const { language, needs, file, build, command = ['./server'], says } of LANGUAGES)
  test.runIf(TRACING.isMet() && needs.isMet())(`a server in ${language} that dies has crashed`, async () => {
    const project = projectWith([], {
      [file[0]!]: file[1]!,
      'crash.test.mjs': `import { sleep, test } from 'momus/test';
        test('it lives', async ({ host }) => {
          await host('db').start(...${JSON.stringify(command)});
          await sleep('5 s');
        });`,
    });
    if (build !== undefined) execFileSync(build[0]!, build.slice(1), { cwd: project });
    const { code, text } = await inProject(project, 'test', 'crash.test.mjs', '--no-report');
    expect({ code, text: text.replace(/\s+/g, ' ') }).toEqual({
      code: 1,
      text: expect.stringContaining(says),
    });
  });
