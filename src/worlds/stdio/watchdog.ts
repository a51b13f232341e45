import { execa } from 'execa';

/**
 * Tracks process groups from the lines `+ PID` and `- PID`, and kills the remaining groups when its input closes. No node therefore outlives the
 * controller, however the controller exits.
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

/** Kills the processes of a run if the controller exits without doing so. */
export class Watchdog {
  private readonly shell = execa('sh', ['-c', SCRIPT], {
    stdin: 'pipe',
    stdout: 'ignore',
    stderr: 'ignore',
    // A separate session does not receive the terminal's Ctrl-C.
    detached: true,
    cleanup: false,
    reject: false,
  });

  constructor() {
    // Ignore write errors if the shell has died.
    this.shell.stdin.on('error', () => {});
  }

  began(pid: number): void {
    this.shell.stdin.write(`+ ${pid}\n`);
  }

  ended(pid: number): void {
    this.shell.stdin.write(`- ${pid}\n`);
  }

  /** Kills any remaining processes. */
  async close(): Promise<void> {
    this.shell.stdin.end();
    await this.shell;
  }
}
