// The process behind `momusAt` in warm-commands.ts. It runs one command per message, in the directory that the message names.
import { run } from '../../dist/src/cli/program.js';
import { reapWorkers } from '../../dist/src/cli/reap-workers.js';
import { processTerminal } from '../../dist/src/cli/terminal/terminal.js';

const terminal = processTerminal();
process.on('exit', reapWorkers);
process.on('disconnect', () => process.exit());
process.on('message', async ({ directory, args }) => {
  process.chdir(directory);
  const exitCode = await run(args, terminal);
  // A message could overtake the output, so both streams end with the exit code instead.
  for (const stream of [process.stdout, process.stderr]) stream.write(`\0exit ${exitCode}\0`);
});
