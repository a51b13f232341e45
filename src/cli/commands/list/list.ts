import { UsageError } from '../../../core/errors/usage-error.ts';
import { Store } from '../../../store/store.ts';
import type { ListFlags } from '../../flags/flags.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { listRuns } from './list-runs.ts';

/** `momus list`: prints a list, and returns the exit code. Only the list of runs can do without loading the built-in systems. */
export async function list(
  topic: string | undefined,
  system: string | undefined,
  flags: ListFlags,
  terminal: Terminal,
): Promise<number> {
  const { json = false, store, campaign } = flags;
  if (topic === 'coverage') return (await import('./list-coverage.ts')).listCoverage(system, flags, terminal);
  if (campaign !== undefined && topic !== 'findings')
    throw new UsageError('--campaign: only coverage and findings are listed by campaign');
  if (topic === 'runs') return listRuns(new Store(store), json, terminal);
  if (topic === 'findings')
    return (await import('./list-findings.ts')).listFindings(
      new Store(store),
      system ?? campaign,
      json,
      terminal,
    );
  return (await import('./list-declared.ts')).listDeclared(topic, system, json, terminal);
}
