import { appendFileSync, chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** How the stand-in behaves. */
export interface Behaviour {
  /** Fields of `docker info`. */
  readonly info?: object;
  /** Its words where no engine answers. */
  readonly down?: string;
  /** The answer of the tracer's check in the bare image. */
  readonly tracing?: true | string;
  /** Exit code of Momus in the container; `engine`: the container dies, and the client ends with 1. */
  readonly ends?: number | 'engine';
}

/** Notes its calls, remembers the images that were built and the files that were written into volumes, and runs nothing. */
const PROGRAM = `
const fs = require('node:fs');
const at = (name) => __dirname + '/' + name;
const how = JSON.parse(fs.readFileSync(at('behaviour'), 'utf8'));
const held = fs.readFileSync(at('held'), 'utf8').split('\\n').filter(Boolean).map((line) => JSON.parse(line));
const hold = (...pair) => fs.appendFileSync(at('held'), JSON.stringify(pair) + '\\n');
const args = process.argv.slice(2);
const input = args[0] === 'build' ? [fs.readFileSync(0, 'utf8')] : [];
fs.appendFileSync(at('calls'), JSON.stringify([...args, ...input]) + '\\n');
const fail = (words) => { console.error(words); process.exit(1); };
if (how.down) fail(how.down);
if (args[0] === 'version') console.log('27.4.0');
if (args[0] === 'info') console.log(JSON.stringify({ Architecture: 'x86_64', OSType: 'linux', ...how.info }));
if (args[0] === 'build') hold(args[args.indexOf('--tag') + 1], '');
if (args[0] === 'image') {
  if (!args[2].startsWith('node:') && !new Map(held).has(args[2])) fail('no such image');
  console.log('[{"Id":"sha256:1234"}]');
}

if (args[0] === 'run' && !args.includes('--interactive')) console.log(JSON.stringify(how.tracing ?? true));
else if (args[0] === 'run') {
  const { reads } = JSON.parse(/\\(require, (.*)\\)$/.exec(args.at(-1))[1]);
  const texts = reads.map((file) => file.endsWith('package.json') ? fs.readFileSync(file, 'utf8') : new Map(held).get(file) ?? null);
  console.log(JSON.stringify({ texts }));
  process.stdin.resume().on('end', () => how.ends === 'engine' || console.log('{"began":true}'));
}

if (args[0] === 'exec' && args.at(-1).endsWith('.momus-made-of') && args.includes('sh')) hold(args.at(-1), args.at(-2));
if (args[0] === 'exec' && args.some((arg) => arg.endsWith('momus.mjs'))) {
  console.log('said in the container');
  process.exit(how.ends === 'engine' ? 1 : how.ends ?? 0);
}
`;

/** A client of Docker's in a folder of its own, without an engine behind it. */
export class StandInEngine {
  /** The PATH on which nothing else is found. */
  readonly folder: string;

  constructor(folder: string, behaviour: Behaviour = {}) {
    this.folder = folder;
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'package.json'), '{}');
    writeFileSync(join(folder, 'behaviour'), JSON.stringify(behaviour));
    appendFileSync(join(folder, 'held'), '');
    writeFileSync(join(folder, 'docker'), `#!${process.execPath}\n${PROGRAM}`);
    chmodSync(join(folder, 'docker'), 0o755);
  }

  /** The arguments of each call since the last look; of `build` the Dockerfile too. */
  takeCalls(): string[][] {
    const file = join(this.folder, 'calls');
    const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
    writeFileSync(file, '');
    return lines.map((line) => JSON.parse(line));
  }
}

/** Writes files into a folder, and gives that. */
export function withFiles(folder: string, files: Readonly<Record<string, string | object>>): string {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content));
  }
  return folder;
}
