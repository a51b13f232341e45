import { execa } from 'execa';

/**
 * Reads `+ PID` and `- PID`, and ends the groups of processes that are left once nobody writes any more: however the controller
 * ended, no node outlives it.
 */
const SCRIPT = `
live=' '
while read -r change pid; do
  case $change in
    +) live="$live$pid " ;;
    -) live="\${live%% $pid *} \${live#* $pid }" ;;
  esac
done
for pid in $live; do kill -9 "-$pid"; done 2>/dev/null`;

/** Ends the processes of a run if the controller ends without having done so. */
export class Watchdog {
  private readonly shell = execa('sh', ['-c', SCRIPT], {
    stdin: 'pipe',
    stdout: 'ignore',
    stderr: 'ignore',
    // A session of its own: Ctrl-C at the terminal is for the controller.
    detached: true,
    cleanup: false,
    reject: false,
  });

  constructor() {
    // If it is gone nothing can be sent to it.
    this.shell.stdin.on('error', () => {});
  }

  began(pid: number): void {
    this.shell.stdin.write(`+ ${pid}\n`);
  }

  ended(pid: number): void {
    this.shell.stdin.write(`- ${pid}\n`);
  }

  /** Ends what is left. */
  async close(): Promise<void> {
    this.shell.stdin.end();
    await this.shell;
  }
}
