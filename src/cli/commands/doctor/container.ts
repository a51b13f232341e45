import { UsageError } from '../../../core/errors/usage-error.ts';
import { worldsOf } from '../../../core/world/system.ts';
import { EXIT } from '../../../findings/exit-codes.ts';
import { table } from '../../../report/layout.ts';
import { isUserError } from '../../../run/perform/describe-error.ts';
import { registry } from '../../../run/registry.ts';
import { type Finding, finding } from '../../../worlds/local/doctor.ts';
import { removeImagesAndVolumes } from '../../container/clean.ts';
import type { Computer } from '../../container/computer.ts';
import { type Note, nodeImage, nodeImageName } from '../../container/image.ts';
import { prepareContainer, settingsFor } from '../../container/prepare.ts';
import { findRunner, type Runner } from '../../container/runner.ts';
import { whyContainerCannotTrace } from '../../container/tracing.ts';
import { choose } from '../../flags/choose.ts';
import type { DoctorFlags } from '../../flags/flags.ts';
import { packagesFor } from '../../in-container/needs.ts';
import { jsonOutput } from '../../terminal/json-output.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** The results of `momus doctor` inside the container that are relevant to the linux world. */
const LINUX_WORLD_FINDINGS = ['nodes and network', 'tools', 'clocks', 'disks'];

/**
 * `momus doctor` on a computer where Momus uses a container: reports what the container supports. Only `--install`
 * pulls, builds and installs, and it then also checks the linux world. Returns 0 if nothing is missing, else 1.
 */
export async function examineContainer(
  names: readonly string[],
  flags: DoctorFlags,
  terminal: Terminal,
  computer: Computer,
): Promise<number> {
  const { systems } = registry;
  const linuxSystems = Object.keys(systems).filter((name) => worldsOf(systems[name]!).includes('linux'));
  const packages = names.flatMap((name) => packagesFor(systems[choose(name, linuxSystems, 'doctor')]!));
  const runner = await findRunner(computer);
  if (flags.clean) return cleanUp(runner, flags, terminal);
  const note: Note = (text) => terminal.err(terminal.paintErr.dim(text));
  const container =
    typeof runner === 'string'
      ? [finding('engine', runner, '')]
      : await examine(runner, computer, flags.install ? { packages, note } : undefined);
  const ok = container.every((result) => result.ok || result.isOptional === true);
  if (flags.json) terminal.out(jsonOutput({ ok, container }));
  else {
    const { paint } = terminal;
    const mark = (result: Finding) =>
      result.ok ? paint.green('✓') : result.isOptional ? paint.dim('–') : paint.red('✗');
    terminal.out(paint.bold('The container, for real servers and other languages; the simulator needs none'));
    terminal.out(
      table(
        container.map((result) => [mark(result), result.what, result.detail]),
        '  ',
      ),
    );
  }
  return ok ? EXIT.valid : EXIT.invalid;
}

async function examine(
  runner: Runner,
  computer: Computer,
  install?: { readonly packages: readonly string[]; readonly note: Note },
): Promise<Finding[]> {
  const { engine } = runner;
  const name = nodeImageName(settingsFor(computer));
  const node = install === undefined ? await engine.find(name) : await nodeImage(engine, name, install.note);
  const engineFindings = [finding('engine', undefined, `${runner.name}, Linux on ${runner.arch}`)];
  if (node === undefined)
    return [
      ...engineFindings,
      {
        what: 'Node.js image',
        ok: false,
        isOptional: true,
        detail: `${name}: the first run pulls it, or doctor --install`,
      },
    ];
  return [
    ...engineFindings,
    finding('Node.js image', undefined, name),
    finding(
      'virtual time',
      await whyContainerCannotTrace(runner, computer, name),
      'its CPU supports tracing',
    ),
    ...(install === undefined
      ? []
      : await examineLinuxWorld(runner, computer, install.packages, install.note)),
  ];
}

/** Creates the container and runs `momus doctor` inside it. */
async function examineLinuxWorld(
  runner: Runner,
  computer: Computer,
  packages: readonly string[],
  note: Note,
): Promise<Finding[]> {
  const requirements = {
    traces: false,
    runsLinuxWorld: true,
    packages,
    folders: [],
    shared: [],
    outputs: [],
  };
  try {
    const { container, program } = await prepareContainer(requirements, runner, computer, note);
    const { stdout, stderr } = await container.exec([], ['node', program, 'doctor', '--json', 'postgres'], {
      stdin: 'ignore',
    });
    await container.close();
    if (!stdout.startsWith('{')) throw new UsageError(`Momus does not start in the container: ${stderr}`);
    const { machine } = JSON.parse(stdout) as { machine: Finding[] };
    return machine.filter(({ what }) => LINUX_WORLD_FINDINGS.includes(what));
  } catch (error) {
    if (!isUserError(error)) throw error;
    return [
      finding(
        'container',
        error.message
          .split('\n')
          .map((line) => line.trim())
          .join(' '),
        '',
      ),
    ];
  }
}

async function cleanUp(
  runner: Runner | string,
  { json }: DoctorFlags,
  { out, paint }: Terminal,
): Promise<number> {
  if (typeof runner === 'string') throw new UsageError(`doctor --clean: ${runner}`);
  const { cleaned, failures } = await removeImagesAndVolumes(runner.engine.client);
  if (json) out(jsonOutput({ cleaned, failures }));
  else {
    for (const name of cleaned) out(`removed ${name}`);
    for (const failure of failures) out(`${paint.red('✗')} ${failure}`);
    if (cleaned.length + failures.length === 0) out(`${runner.name} has no Momus images or volumes`);
  }
  return failures.length === 0 ? EXIT.valid : EXIT.invalid;
}
