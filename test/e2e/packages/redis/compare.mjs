// Asks a real Redis and the one that `start('redis')` starts the same things, and names each answer that differs. Exits with 1 if there is one
// that is not known.
import { spawn } from 'node:child_process';
import { createServer } from 'node:net';
import { fileURLToPath } from 'node:url';
import { SEQUENCES } from './commands.mjs';
import { Connection } from './connection.mjs';

/** Answers that may differ, by what was asked, and why. */
const KNOWN = [
  [/^OBJECT |^MEMORY |^SWAPDB|^DEBUG |^DUMP |^LCS /, 'the package does not know it'],
  [/^COMMAND COUNT/, 'it knows others'],
  [/^XPENDING s g$/, 'counts are numbers, not texts'],
  [/^EVAL syntax error/, 'the error has other words'],
];

/** Both say that there is nothing; clients make no difference. */
const sameNothing = (answer) => answer.replaceAll('*-1\r\n', '$-1\r\n');

async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
  const { port } = server.address();
  await new Promise((resolve) => server.close(resolve));
  return port;
}

async function started(command, ...args) {
  const port = await freePort();
  const child = spawn(command, [...args, '--port', port], { stdio: ['ignore', 'ignore', 'inherit'] });
  child.once('exit', (code) => {
    if (!child.killed) throw new Error(`${command} exited with ${code}`);
  });
  process.once('exit', () => child.kill());
  return { child, connect: () => Connection.to(port) };
}

async function answersOf({ connect }, sequence) {
  const connection = await connect();
  await connection.ask(['FLUSHALL']);
  await connection.ask(['SCRIPT', 'FLUSH']);
  const answers = [];
  for (const words of sequence) answers.push(await connection.ask(words));
  connection.close();
  return answers.map(sameNothing);
}

const program = new URL(
  './worlds/hosts/virtual-time/simulated/services/redis.js',
  import.meta.resolve('momus'),
);
const real = await started('redis-server', '--bind', '127.0.0.1', '--save', '', '--appendonly', 'no');
const simulated = await started(process.execPath, fileURLToPath(program));
let differences = 0;
for (const sequence of SEQUENCES) {
  const [expected, got] = await Promise.all([answersOf(real, sequence), answersOf(simulated, sequence)]);
  for (const [i, words] of sequence.entries()) {
    const asked = words.join(' ');
    if (expected[i] === got[i] || KNOWN.some(([which]) => which.test(asked))) continue;
    differences++;
    console.log(
      `${asked}\n  redis      ${JSON.stringify(expected[i])}\n  simulated  ${JSON.stringify(got[i])}`,
    );
  }
}
console.log(`${SEQUENCES.flat().length} commands, ${differences} unknown differences`);
real.child.kill();
simulated.child.kill();
process.exitCode = differences === 0 ? 0 : 1;
