import { showProgramOutput } from '../run/perform/program-output.ts';
import { IN_CONTAINER_FLAG } from './flags/flags.ts';
import { type Delegate, run } from './program.ts';
import { reapWorkers } from './reap-workers.ts';
import { reportWhatHappensOutsideRuns } from './terminal/outside-runs.ts';
import { processTerminal } from './terminal/terminal.ts';

const argv = process.argv.slice(2);
const { MOMUS_CONTAINER: mode, MOMUS_CALLED_AS: calledAs } = process.env;

/** Loads the code for containers only where one may be needed. */
const delegate: Delegate = async (command, ...more) => {
  const mayNeedOne = mode ? mode !== 'never' : process.platform !== 'linux';
  if (!mayNeedOne && !argv.includes(IN_CONTAINER_FLAG)) return undefined;
  if (!command.options.some(({ long }) => long === IN_CONTAINER_FLAG)) return undefined;
  return (await import('./in-container/delegate.ts')).delegate(command, ...more);
};

const terminal =
  calledAs === undefined
    ? processTerminal()
    : (await import('./in-container/inner-terminal.ts')).innerTerminal(processTerminal(), calledAs);
reportWhatHappensOutsideRuns(terminal);
showProgramOutput();
process.on('exit', reapWorkers);
process.exitCode = await run(argv, terminal, delegate);
