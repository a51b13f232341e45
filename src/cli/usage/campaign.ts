import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { CAMPAIGN, type CampaignFlags, type SetExitCode } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

const HELP = `
Without a file, tests every built-in system with and without each of its seeded bugs. Exits with 0 if every bug was found
and no correct system failed, otherwise with 1. An interrupted campaign resumes when you start it again.

With a server, such as etcd, runs its general campaign in virtual time: every workload and variant in turn, with the load,
the number of nodes, the server's settings and the faults drawn from each seed.

A campaign file:
  systems: [raft, { system: abd, bugs: [no-write-back] }]
  nemeses: [swarm, "partition:kinds=leader,kill", none]
  seeds: 1..1000                    or forever, or { until: 10m }
  stop: { distinct: 3 }`;

/** Adds `momus campaign`. */
export function campaignCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  withFlags(program.command('campaign'), CAMPAIGN)
    .description('Search for bugs in a server, the tests of a campaign file, or every built-in system')
    .argument('[file]', 'a campaign file (YAML), or a server; see docs/campaigns.md')
    .addHelpText('after', HELP)
    .action(async (file: string | undefined, flags: CampaignFlags) => {
      const { campaign } = await import('../commands/campaign.ts');
      finish(await campaign(file, flags, terminal));
    });
}
