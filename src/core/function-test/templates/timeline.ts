import { formatDuration, MILLISECOND, MINUTE, type Nanos, SECOND } from '../../world/nanos.ts';
import type { RandomStream } from '../../world/random.ts';
import type { CommandKind, TestCommand } from '../../world/test-commands.ts';
import type { Signals } from './signals.ts';

/** How long to wait for the setup, and for a command that has to finish. */
const TIMEOUT: Nanos = 10 * MINUTE;

/** Maximum number of concurrent `parallel_driver_` commands. */
const MAX_PARALLEL = 6;

/** The longest pause between the starts of two drivers, and between two `anytime_` commands. */
const MAX_PAUSE: Nanos = 2 * SECOND;

const DRIVERS = ['parallel_driver', 'serial_driver', 'singleton_driver'] as const;

/** The operations that a timeline performs on a run. */
export interface Stage {
  readonly signals: Signals;
  now(): Nanos;
  /** Calls `wake` after a delay, and returns a function that cancels the call. */
  after(delay: Nanos, wake: () => void): () => void;
  /** Runs a command and records its result. Resolves to false if it was killed, by a fault for example. */
  run(command: TestCommand): Promise<boolean>;
  /** Kills the running commands of these kinds. Their results do not count. */
  kill(kinds: readonly CommandKind[]): void;
  /** Injects faults for the given time or until `stop` aborts, and then heals them. */
  faults(lasts: Nanos, stop: AbortSignal): Promise<void>;
  blindSpot(description: string): void;
}

/**
 * One run of a test template, by the rules of Antithesis' "Test commands" reference: one `first_` command, then drivers and `anytime_` commands under
 * faults, then one `eventually_` or `finally_` command, alone and without faults.
 */
export class Timeline {
  private readonly stage: Stage;
  private readonly commands: readonly TestCommand[];
  private readonly random: RandomStream;
  private readonly running = new Map<TestCommand, number>();
  /** Functions that check the conditions of pending `until` calls. */
  private readonly waiters = new Set<() => void>();
  /** Whether new drivers, `anytime_` commands and faults may start. */
  private isDriving = true;
  private wasAnyKilled = false;

  constructor(stage: Stage, commands: readonly TestCommand[], random: RandomStream) {
    this.stage = stage;
    this.commands = commands;
    this.random = random;
    stage.signals.onSignal = () => void stage.after(0, () => this.recheckWaiters());
  }

  /** Plays the timeline, with faults for at most `lasts`. Rejects if the system never reports that it is set up. */
  async play(lasts: Nanos): Promise<void> {
    const { stage, random } = this;
    if (!(await this.until(() => stage.signals.isSetUp, TIMEOUT)))
      throw new Error(
        `no service signalled setup_complete within ${formatDuration(TIMEOUT)}; call it in an SDK, or write it to $ANTITHESIS_OUTPUT_DIR/sdk.jsonl`,
      );
    this.startOne(this.ofKind('first'), random.fork('first'));
    if (!(await this.finish('first'))) return;

    const end = stage.now() + lasts;
    const drive = this.drive(end).finally(() => {
      this.isDriving = false;
      this.recheckWaiters();
    });
    await Promise.all([drive, this.injectFaults(end), this.checkAnytime()]);

    const ending = await this.prepareEnding(random.fork('ending'));
    if (ending !== undefined) this.start(ending);
    await this.finish('eventually', 'finally', 'anytime');
  }

  /**
   * Chooses the last command and ends the running commands: they are killed before an `eventually_` command, and
   * awaited before a `finally_` command.
   */
  private async prepareEnding(random: RandomStream): Promise<TestCommand | undefined> {
    const runningKinds: CommandKind[] = [...DRIVERS, 'anytime'];
    const ending = this.pick(this.ofKind('eventually', 'finally'), random);
    if (ending?.kind === 'eventually') await this.kill(runningKinds);
    const isComplete = await this.finish(...runningKinds);
    // `finally_` commands may assume that every command has run to its end.
    if (ending?.kind !== 'finally' || (isComplete && !this.wasAnyKilled)) return ending;
    return this.pick(this.ofKind('eventually'), random);
  }

  /** Runs one singleton driver to its end, or parallel and serial drivers until `end`. */
  private async drive(end: Nanos): Promise<void> {
    const random = this.random.fork('drivers');
    const left = () => end - this.stage.now();
    const [singletons, repeated] = [
      this.ofKind('singleton_driver'),
      this.ofKind('parallel_driver', 'serial_driver'),
    ];
    if (singletons.length > 0 && (repeated.length === 0 || random.chance(0.5))) {
      this.startOne(singletons, random);
      // A singleton driver usually checks its results at the end, so it is not cut short.
      await this.until(() => this.count('singleton_driver') === 0, left() + TIMEOUT);
      return;
    }
    const parallelism = 2 + random.int(MAX_PARALLEL - 1);
    while (left() > 0) {
      const next = this.pick(repeated, random);
      const maxRunning = next?.kind === 'parallel_driver' ? parallelism - 1 : 0;
      const mayStart = () => this.count('serial_driver') === 0 && this.count('parallel_driver') <= maxRunning;
      if (!(await this.until(mayStart, left()))) return;
      if (next !== undefined) this.start(next);
      // Half of the drivers start right after the previous one, so that short drivers overlap too.
      const pause = random.chance(0.5) ? MILLISECOND : pauseFrom(random);
      await this.until(() => false, Math.min(pause, left()));
    }
  }

  private async checkAnytime(): Promise<void> {
    const commands = this.ofKind('anytime');
    const random = this.random.fork('anytime');
    while (commands.length > 0 && this.isDriving) {
      this.startOne(
        commands.filter((command) => !this.running.get(command)),
        random,
      );
      await this.until(() => !this.isDriving, pauseFrom(random));
    }
  }

  /** Injects faults until `end` or the end of the drivers, except in quiet periods. */
  private async injectFaults(end: Nanos): Promise<void> {
    const { stage } = this;
    const quietFor = () => stage.signals.quietUntil - stage.now();
    while (this.isDriving && stage.now() < end) {
      if (quietFor() > 0) {
        await this.until(() => !this.isDriving, quietFor());
        continue;
      }
      const [stop, left, quietUntil] = [new AbortController(), end - stage.now(), stage.signals.quietUntil];
      const interrupted = this.until(() => !this.isDriving || stage.signals.quietUntil > quietUntil, left);
      await Promise.all([stage.faults(left, stop.signal), interrupted.then(() => stop.abort())]);
    }
  }

  /** Waits for the commands of these kinds. If they take too long, kills them and returns false. */
  private async finish(...kinds: CommandKind[]): Promise<boolean> {
    if (await this.until(() => this.count(...kinds) === 0, TIMEOUT)) return true;
    for (const command of this.ofKind(...kinds).filter((command) => this.running.get(command)))
      this.stage.blindSpot(
        `${command.template}/${command.name} did not finish within ${formatDuration(TIMEOUT)} and was killed`,
      );
    await this.kill(kinds);
    return false;
  }

  private async kill(kinds: readonly CommandKind[]): Promise<void> {
    this.stage.kill(kinds);
    await this.until(() => this.count(...kinds) === 0, SECOND);
  }

  private ofKind(...kinds: CommandKind[]): TestCommand[] {
    return this.commands.filter(({ kind }) => kinds.includes(kind));
  }

  /** The number of running commands of these kinds. */
  private count(...kinds: CommandKind[]): number {
    return this.ofKind(...kinds).reduce((sum, command) => sum + (this.running.get(command) ?? 0), 0);
  }

  private pick(commands: readonly TestCommand[], random: RandomStream): TestCommand | undefined {
    return commands.length === 0 ? undefined : commands[random.int(commands.length)];
  }

  private startOne(commands: readonly TestCommand[], random: RandomStream): void {
    const command = this.pick(commands, random);
    if (command !== undefined) this.start(command);
  }

  private start(command: TestCommand): void {
    const add = (change: number) => this.running.set(command, (this.running.get(command) ?? 0) + change);
    add(1);
    void this.stage.run(command).then((isComplete) => {
      this.wasAnyKilled ||= !isComplete;
      add(-1);
      this.recheckWaiters();
    });
  }

  private recheckWaiters(): void {
    for (const check of [...this.waiters]) check();
  }

  /** Resolves to true as soon as the condition holds, or to false after `timeout`. */
  private until(holds: () => boolean, timeout: Nanos): Promise<boolean> {
    if (holds()) return Promise.resolve(true);
    return new Promise((resolve) => {
      const settle = (result: boolean) => {
        this.waiters.delete(check);
        resolve(result);
      };
      const cancel = this.stage.after(Math.max(0, timeout), () => settle(false));
      const check = () => {
        if (!holds()) return;
        cancel();
        settle(true);
      };
      this.waiters.add(check);
    });
  }
}

function pauseFrom(random: RandomStream): Nanos {
  return (1 + random.int(MAX_PAUSE / MILLISECOND)) * MILLISECOND;
}
