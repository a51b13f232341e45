import { McpServer } from '@modelcontextprotocol/server';
import { serveStdio } from '@modelcontextprotocol/server/stdio';
import { execa } from 'execa';
import { EXIT } from '../../../findings/exit-codes.ts';
import { VERSION } from '../../../version.ts';
import type { McpFlags } from '../../flags/flags.ts';
import { TOOLS } from './tools.ts';

/**
 * Maximum length of a response, since it stays in the agent's context. Longer output is cut in the middle, to keep the
 * verdict at its end.
 */
const MAX_TEXT = 30_000;

/** The time between progress notifications, in ms, and the maximum length of their message. */
const PROGRESS_INTERVAL = 2_000;
const MAX_PROGRESS_TEXT = 200;

const INSTRUCTIONS = `Momus tests programs under injected faults in virtual time, and reproduces every failure from its seed.
Write a test as node_modules/momus/skills/momus/SKILL.md says, run it with "test", read what failed with "show", look into it with "log", show with "confirm" that it happens in real time, and prove a fix with "replay".
Only "valid" is a pass; "unknown" says what is missing.`;

const EXIT_CODE_NAMES: Readonly<Record<number, string>> = Object.fromEntries(
  Object.entries(EXIT).map(([name, code]) => [code, name]),
);

/** `momus mcp`: serves the commands as tools until standard input ends. Each call is a subprocess, to keep its output off the protocol stream. */
export async function serveTools({ store }: McpFlags): Promise<number> {
  const calls = new AbortController();
  serveStdio(() => {
    const server = new McpServer({ name: 'momus', version: VERSION }, { instructions: INSTRUCTIONS });
    for (const [name, { description, input, isReadOnly, commandLine }] of Object.entries(TOOLS))
      server.registerTool(
        name,
        { description, inputSchema: input, annotations: { readOnlyHint: isReadOnly, openWorldHint: false } },
        (args, { mcpReq }) => {
          const progressToken = mcpReq._meta?.progressToken;
          const onProgress = (progress: number, message: string) => {
            if (progressToken === undefined) return;
            const params = { progressToken, progress, message };
            // The client may be gone.
            mcpReq.notify({ method: 'notifications/progress', params }).catch(() => {});
          };
          return runCommand(
            commandLine(args, store),
            AbortSignal.any([mcpReq.signal, calls.signal]),
            onProgress,
          );
        },
      );
    return server;
  });
  await new Promise((resolve) => process.stdin.once('close', resolve));
  calls.abort();
  return EXIT.valid;
}

/** Runs a command. `onProgress` regularly receives a rising number and the latest line of output, so that clients do not time out. */
async function runCommand(
  commandLine: readonly string[],
  cancelSignal: AbortSignal,
  onProgress: (progress: number, message: string) => void,
) {
  const command = execa(process.execPath, [process.argv[1]!, ...commandLine], {
    all: true,
    stdin: 'ignore',
    reject: false,
    cancelSignal,
    env: { NO_COLOR: '1' },
  });
  let latestLine = 'started';
  let progress = 0;
  command.all.on('data', (chunk) => (latestLine = String(chunk).trim().split('\n').at(-1) || latestLine));
  const report = () => onProgress(progress++, latestLine.slice(0, MAX_PROGRESS_TEXT));
  report();
  const timer = setInterval(report, PROGRESS_INTERVAL);
  const { all, exitCode } = await command.finally(() => clearInterval(timer));
  const code = exitCode ?? EXIT.interrupted;
  const text = `${shortened(all)}\n\nexit code ${code}: ${EXIT_CODE_NAMES[code] ?? 'unexpected'}`;
  return { content: [{ type: 'text' as const, text }], isError: code >= EXIT.usage };
}

function shortened(text: string): string {
  if (text.length <= MAX_TEXT) return text;
  const omitted = text.length - MAX_TEXT;
  const half = MAX_TEXT / 2;
  return `${text.slice(0, half)}\n... ${omitted.toLocaleString('en')} characters omitted; request less output ...\n${text.slice(-half)}`;
}
