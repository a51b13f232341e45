import { showProgramOutput } from '../run/perform/program-output.ts';
import { IN_CONTAINER_FLAG } from './flags/flags.ts';
import { type Delegate, run } from './program.ts';
import { reapWorkers } from './reap-workers.ts';
import { handleErrorsOutsideRuns } from './terminal/outside-runs.ts';
import { processTerminal } from './terminal/terminal.ts';

const argv = process.argv.slice(2);
const { MOMUS_CONTAINER: mode, MOMUS_CALLED_AS: calledAs } = process.env;

/** Loads the container code only if a container may be needed. */
const delegate: Delegate = async (command, ...rest) => {
  const mayNeedContainer = mode ? mode !== 'never' : process.platform !== 'linux';
  if (!mayNeedContainer && !argv.includes(IN_CONTAINER_FLAG)) return undefined;
  if (!command.options.some(({ long }) => long === IN_CONTAINER_FLAG)) return undefined;
  return (await import('./in-container/delegate.ts')).delegate(command, ...rest);
};

const terminal =
  calledAs === undefined
    ? processTerminal()
    : (await import('./in-container/inner-terminal.ts')).innerTerminal(processTerminal(), calledAs);
handleErrorsOutsideRuns(terminal);
showProgramOutput();
process.on('exit', reapWorkers);
process.exitCode = await run(argv, terminal, delegate);
