import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import { MCP, type McpFlags, type SetExitCode } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Adds `momus mcp`. */
export function mcpCommand(program: Command, _: Terminal, finish: SetExitCode): void {
  withFlags(program.command('mcp'), MCP)
    .description('Serve these commands to a coding agent as Model Context Protocol tools over stdio')
    .action(async (flags: McpFlags) => {
      const { serveTools } = await import('../commands/mcp/serve-tools.ts');
      finish(await serveTools(flags));
    });
}
