// @module-tag slow
// @module-tag e2e
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'vitest';
import { TRACING } from '../suite/requirements.ts';
import { nightlyUnless } from '../suite/tags.ts';
import { projects } from './project.ts';

const { installed } = projects();

/** A service in the style of NestJS: it injects by decorator metadata, imports by alias, and reads `.env` from its working directory. */
const FILES = {
  'base.json': '\ufeff{ "compilerOptions": { "baseUrl": "." } }',
  'tsconfig.json': `{
    "extends": "./base.json",
    "compilerOptions": { "experimentalDecorators": true, "emitDecoratorMetadata": true, "paths": { "@/*": ["src/*"] } },
  }`,
  '.env': 'GREETING=hello\n',
  'src/inject.ts': `export const types = new Map();
Object.assign(Reflect, { metadata: (key: string, value: unknown) => (target: object) => void (key === 'design:paramtypes' && types.set(target, value)) });
export const Injectable = (_: unknown) => {};`,
  'src/greeter.ts': `export interface Named { name: string }
export class Greeter { greet = ({ name }: Named) => process.env.GREETING + ' ' + name; }`,
  'src/package.json': '{}',
  'src/order.ts': `import { User } from './user';
const Relation = (..._: unknown[]) => {};
export class Order {
  @Relation user!: User;
}`,
  'src/user.ts': `import { Order } from './order';
export class User { newOrder = () => new Order(); }
if (require('node:path').join(__dirname, 'user.ts') !== __filename) throw new Error(__filename);`,
  'src/main.ts': `import { createServer } from 'node:http';
import './user';
import { Injectable, types } from '@/inject.js';
import { Greeter, Named } from 'src/greeter';
@Injectable
class Controller {
  constructor(private readonly greeter: Greeter) {}
  handle(who: Named) { return this.greeter.greet(who); }
}
process.loadEnvFile();
const [Dependency] = types.get(Controller);
createServer((_, response) => response.end(new Controller(new Dependency()).handle({ name: 'you' }))).listen(80);`,
  'test/api.test.mjs': `import assert from 'node:assert';
import { test } from 'momus/test';
test('greets', async ({ host }) => {
  await host('a').start('src/main.ts', { cwd: '..' });
  await host('b').start('../src/main.ts', { cwd: '..' });
  for (const name of 'ab') assert.equal(await (await fetch('http://' + name)).text(), 'hello you');
});`,
};

function projectWith(files: Readonly<Record<string, string>>) {
  const project = installed();
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(project.directory, file)), { recursive: true });
    project.write(file, text);
  }
  return project;
}

for (const compiler of ['typescript@6.0.3', '@swc/core@1.16.32'])
  test.runIf(TRACING.isMet())(
    `with ${compiler}, a service with decorator metadata, aliases, an import cycle, __dirname and .env runs simulated and traced`,
    nightlyUnless(compiler.startsWith('typescript')),
    async () => {
      const project = projectWith(FILES);
      await project.install('--ignore-scripts', compiler);
      for (const world of ['sim', 'virtual'])
        await project.momus(`test test/api.test.mjs --seed 1 --world ${world}`);
    },
  );
