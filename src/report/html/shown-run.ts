import type { History } from '../../../histories/history.ts';
import { worldName } from '../../core/spec/auto-world.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { shortNemeses, shortWorkload, testArguments } from '../../core/spec/short-form.ts';
import { hasNonFlagSettings } from '../../core/spec/test-spec.ts';
import { formatDuration } from '../../core/world/nanos.ts';
import { formatModel } from '../../core/world/system-model.ts';
import { hasRoles } from '../../core/world/topology.ts';
import { isSimulated } from '../../core/world/world.ts';
import type { Command, Fact } from '../browser/format/header.ts';
import { commandForRun } from '../record/commands.ts';
import type { PageData } from './page.ts';

/** The command with which the user invokes Momus, and the id of the run if it was stored. */
export interface Origin {
  /** Whether the run's seed may give another run in this release. */
  readonly isOfEarlierRelease?: boolean;
  readonly momus: string;
  readonly run: string | undefined;
  /** Versions, by component name. */
  readonly versions: readonly Fact[];
}

/** Collects the data that a page shows about a run of a spec. */
export function shownRun(
  resolved: ResolvedSpec,
  outcome: Outcome,
  history: History,
  origin: Origin,
): PageData {
  const { spec } = resolved;
  const name = [spec.system, ...spec.bugs].join(' with ');
  return {
    title: resolved.kind === 'function' ? `${spec.workload} · ${name}` : name,
    facts: [
      ...factsOf(resolved),
      ...Object.entries(outcome.servers ?? {}),
      ['fingerprint', outcome.fingerprint],
      ...origin.versions,
      ...Object.entries(outcome.platform ?? {}),
    ],
    commands: commandsOf(resolved, outcome, origin),
    valid: outcome.valid,
    verdicts: outcome.verdicts,
    history,
    counts: outcome.counts,
    atHome: resolved.kind === 'function',
  };
}

function factsOf(resolved: ResolvedSpec): Fact[] {
  const { spec } = resolved;
  if (resolved.kind === 'function')
    return [
      ['seed', String(spec.seed)],
      ['world', worldName(spec)],
    ];
  const groups = resolved.topology.map(
    ({ name, nodes, isDependency }) => `${name} × ${nodes.length}${isDependency ? ' (dependency)' : ''}`,
  );
  return [
    ['seed', String(spec.seed)],
    ['workload', shortWorkload(resolved)],
    ['nemesis', spec.script === undefined ? shortNemeses(resolved) : 'a script'],
    ['nodes', String(spec.nodes)],
    ...(hasRoles(resolved.topology) ? [['groups', groups.join(', ')] as const] : []),
    ['clients', String(spec.concurrency)],
    ['time limit', formatDuration(spec.timeLimit)],
    ['world', spec.world],
    ['model', formatModel(spec.model)],
  ];
}

/** Commands that replay or shrink the run. A scripted or steered run has no short command line, so it needs its id. */
function commandsOf(
  resolved: ResolvedSpec,
  { valid }: Outcome,
  { momus, run, isOfEarlierRelease }: Origin,
): Command[] {
  const { spec } = resolved;
  const commands: Command[] = [];
  if (!hasNonFlagSettings(spec) && !isOfEarlierRelease)
    commands.push(['Run it again, anywhere', [momus, ...testArguments(resolved)].join(' ')]);
  else if (run !== undefined) commands.push(['Run it again', commandForRun('replay', { momus, run })]);
  if (valid === false && run !== undefined && isSimulated(spec.world) && spec.trial === undefined)
    commands.push(
      ['Find the moment at which it became inevitable', commandForRun('why', { momus, run })],
      ['Find the smallest test that still fails', commandForRun('shrink', { momus, run })],
    );
  return commands;
}
