import { KILLED_WITH } from '../../../../histories/recorded-texts.ts';
import { UsageError } from '../../errors/usage-error.ts';
import type { Ledger } from '../../ledger/ledger.ts';
import { didYouMean } from '../../text/did-you-mean.ts';
import type { CommandEnd } from '../../world/command-end.ts';
import { MILLISECOND } from '../../world/nanos.ts';
import { LINES_FILE } from '../../world/program-lines.ts';
import type { RandomStream } from '../../world/random.ts';
import {
  type CatalogSources,
  kindOfCommand,
  pathOfCommand,
  runnableTemplates,
  TEMPLATES,
  type TestCommand,
} from '../../world/test-commands.ts';
import { invariantNote } from '../program-messages/invariant-note.ts';
import type { Hosts } from '../run/hosts.ts';
import type { Recording } from '../run/recording.ts';
import { TESTER } from '../run/tester.ts';
import type { AimedNemesis, Done, TemplatePlan } from '../tools/backend.ts';
import type { Signals } from './signals.ts';
import { type Stage, Timeline } from './timeline.ts';

/** Nemeses that stop processes. When they target all hosts, they spare the hosts that run test commands. */
const PROCESS_NEMESES = /^(kill|pause|disk)\b/;

/** Nemeses that need two hosts. They are among the defaults, so a suite with one service runs without them. */
const LINK_NEMESES = /^(partition|packet)\b/;

/** The number of characters of a failed command's output that its violation shows. */
const MAX_OUTPUT = 500;

/** How often to check whether a command's killed container is running again. */
const RETRY_INTERVAL = 100 * MILLISECOND;

/** A suite without test commands has verified nothing unless this holds in some run. */
const HAS_ASSERTED = 'a service evaluates an Antithesis assertion';

/** The parts of a run that test templates use. */
export interface TemplateRun {
  readonly hosts: Hosts;
  readonly recording: Recording;
  readonly ledger: Ledger;
  readonly random: RandomStream;
  readonly signals: Signals;
  faults(nemeses: readonly AimedNemesis[], ms: number, done: Done, stop: AbortSignal): void;
}

/**
 * Runs an Antithesis test suite once: one of its test templates, or else only the faults, under which its services drive themselves.
 * Rejects with a `UsageError` if it has test commands but no template that can run.
 */
export async function playTemplates(plan: TemplatePlan, run: TemplateRun): Promise<void> {
  const { hosts, recording, random, signals } = run;
  const all = hosts.suite?.commands ?? [];
  const names = runnableTemplates(all);
  if (names.length === 0 && (all.length > 0 || plan.name !== undefined))
    throw new UsageError(
      `compose(...): no service has a test template with an executable driver or anytime command in ${TEMPLATES}`,
    );
  if (plan.name !== undefined && !names.includes(plan.name))
    throw new UsageError(
      `compose(...): unknown test template "${plan.name}"${didYouMean(plan.name, names)}; choose from ${names.join(', ')}`,
    );
  const candidates = plan.name === undefined ? names : [plan.name];
  // Declare each command's invariant up front, so that a command that no run reaches is reported as a blind spot.
  for (const invariant of new Set(
    all.filter(({ template }) => candidates.includes(template)).map(invariantOf),
  ))
    recording.note(TESTER, invariantNote('always', invariant, { holds: null }));
  const chosen = candidates[random.fork('template').int(Math.max(1, candidates.length))];
  const commands = all.filter(({ template }) => template === chosen);
  const timeline = new Timeline(stageOf(plan, commands, run), commands, random);
  const catalogs = (hosts.suite?.catalogs ?? []).map((sources) => declareAssertions(sources, run));
  await Promise.all(catalogs);
  await timeline.play(plan.ms * MILLISECOND);
  if (all.length === 0)
    recording.note(TESTER, invariantNote('always', HAS_ASSERTED, { holds: signals.hasAsserted || null }));
}

/** Declares the assertions in Python sources with the SDK's own scanner, so that an assertion that no run reaches is a blind spot. */
function declareAssertions({ host, files }: CatalogSources, { hosts, ledger }: TemplateRun): Promise<void> {
  const args = ['-m', 'antithesis.catalog', '-o', LINES_FILE, ...files];
  return new Promise((resolve) =>
    hosts.execute(host, { file: 'python3', args, env: {}, folder: '/' }, ({ exitCode, error, stderr }) => {
      if (exitCode !== 0)
        ledger.addBlindSpot(
          'unfinished-command:antithesis.catalog',
          `unreached Python assertions on ${host} are unknown, because python3 -m antithesis.catalog failed; it needs version 0.4 or later of the SDK: ${stderr.trim().split('\n').at(-1) || error}`,
        );
      hosts.after(0, resolve);
    }),
  );
}

function invariantOf({ template, name }: TestCommand): string {
  return `${template}/${name} exits with code 0`;
}

function stageOf({ nemeses }: TemplatePlan, commands: readonly TestCommand[], run: TemplateRun): Stage {
  const { hosts, recording, ledger, signals } = run;
  const clients = [...new Set(commands.map(({ host }) => host))];
  const hasServers = hosts.names.some((host) => host !== TESTER && !clients.includes(host));
  const hasLinks = hosts.names.filter((host) => host !== TESTER).length > 1;
  const possible = nemeses.filter(
    ([text, targets]) => hasLinks || !('but' in targets && LINK_NEMESES.test(text)),
  );
  const aimed = possible.map(
    ([text, targets]): AimedNemesis =>
      'but' in targets && hasServers && PROCESS_NEMESES.test(text)
        ? [text, { but: clients }]
        : [text, targets],
  );
  const killedKinds = new Set<string>();
  const recorded = new Set<string>();
  const note = (command: TestCommand, event: string, details: object = {}) =>
    recording.note(command.host, {
      f: 'event',
      value: { event: `${command.template}/${command.name} ${event}`, ...details },
    });
  const record = (command: TestCommand, { exitCode, error, stdout, stderr }: CommandEnd) => {
    if (exitCode === null && !error?.includes(KILLED_WITH))
      ledger.addBlindSpot(
        `unfinished-command:${command.name}`,
        `${command.template}/${command.name} could not be started: ${error}`,
      );
    // A command that was killed has not failed.
    if (exitCode === null || (exitCode !== 0 && killedKinds.has(command.kind))) {
      note(command, 'was interrupted', { details: killedKinds.has(command.kind) ? undefined : error });
      return;
    }
    note(command, 'ended');
    const holds = exitCode === 0;
    const key = `${invariantOf(command)} ${holds}`;
    if (recorded.has(key)) return;
    recorded.add(key);
    const output = (stderr.trim() || stdout.trim()).slice(-MAX_OUTPUT);
    const details = `exit code ${exitCode} on ${command.host}${output === '' ? '' : `: ${output}`}`;
    recording.note(command.host, invariantNote('always', invariantOf(command), { holds, details }));
  };
  const execute = (command: TestCommand, done: (isComplete: boolean) => void): void => {
    if (killedKinds.has(command.kind)) return void done(false);
    if (hosts.suite?.isDown(command.host))
      return void hosts.after(RETRY_INTERVAL, () => execute(command, done));
    note(command, 'started');
    hosts.execute(command.host, { file: pathOfCommand(command), args: [], env: {}, folder: '/' }, (end) => {
      record(command, end);
      hosts.after(0, () => done(end.exitCode !== null));
    });
  };
  return {
    signals,
    now: () => hosts.now(),
    after: (delay, wake) => hosts.after(delay, wake),
    blindSpot: (description) => ledger.addBlindSpot('unfinished-command', description),
    run: (command) => new Promise((resolve) => execute(command, resolve)),
    kill(kinds) {
      for (const kind of kinds) killedKinds.add(kind);
      hosts.suite?.kill(
        (path) => path.startsWith(TEMPLATES) && killedKinds.has(kindOfCommand(path.split('/').at(-1)!) ?? ''),
      );
    },
    faults: (lasts, stop) =>
      new Promise((resolve, reject) => {
        if (aimed.length === 0) resolve();
        else
          run.faults(
            aimed,
            lasts / MILLISECOND,
            (error) => (error === null ? resolve() : reject(new Error(error))),
            stop,
          );
      }),
  };
}
