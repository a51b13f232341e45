import { z } from 'zod';

/** An MCP tool that wraps a command: its description, its input schema and the resulting command line. */
export interface CommandTool<Input = unknown> {
  readonly description: string;
  readonly input: z.ZodType<Input>;
  readonly isReadOnly: boolean;
  /** `store` is the directory of stored runs. */
  readonly commandLine: (input: Input, store: string) => readonly string[];
}

const run = z.string().describe('id of a stored run, as returned by other tools');
const moment = z.string().regex(/^\d/).describe('virtual time since the run began, with its unit: 21.3s');

/** Builds a command line. The positional arguments follow `--`, because they may look like flags. */
function buildArgs(
  command: string,
  flags: Readonly<Record<string, string | number | boolean | undefined>>,
  ...positionals: readonly (string | undefined)[]
): string[] {
  const flagArgs = Object.entries(flags).flatMap(([flag, value]) => {
    if (value === undefined || value === false) return [];
    return [value === true ? `--${flag}` : `--${flag}=${value}`];
  });
  return [command, ...flagArgs, '--', ...positionals.filter((name) => name !== undefined)];
}

/** Lets the compiler infer a tool's input type from its schema. */
function tool<Input>(definition: CommandTool<Input>): CommandTool {
  return definition as unknown as CommandTool;
}

export const TOOLS: Readonly<Record<string, CommandTool>> = {
  test: tool({
    description:
      'Runs a test under injected faults with one or many seeds, and checks the histories. Returns each violation with its operations, and the ids of the stored runs.',
    input: z.object({
      test: z.string().describe('a test file (./tickets.test.mjs), or a built-in system (raft)'),
      name: z.string().optional().describe('only the test with this name'),
      runs: z.int().positive().optional().describe('how many seeds'),
      seed: z.union([z.string(), z.int()]).optional().describe('the first seed'),
      flags: z
        .array(z.string().startsWith('--'))
        .default([])
        .describe(
          'more flags of momus test, with their values: ["--nemesis=kill,partition", "--bug=lost-vote"]',
        ),
    }),
    isReadOnly: false,
    commandLine({ test, name, runs, seed, flags }, store) {
      const [command, ...rest] = buildArgs('test', { test: name, runs, seed, store }, test);
      return [command!, ...flags, ...rest];
    },
  }),
  campaign: tool({
    description:
      'Runs many tests and groups their failures into findings. Returns each finding with its ID, the faults that it needs and its smallest stored run, and whether it is new, known or documented.',
    input: z.object({
      campaign: z
        .string()
        .describe(
          'a campaign file (nightly.yaml), a built-in server (etcd), or the module of a server (./kv.mjs)',
        ),
      budget: z.string().optional().describe('for a server: how long to run (default: 10m)'),
      seed: z.int().optional().describe('for a server: the first seed'),
      known: z.string().optional().describe('a known-findings file'),
    }),
    isReadOnly: false,
    commandLine: ({ campaign, budget, seed, known }, store) =>
      buildArgs('campaign', { budget, seed, known, store }, campaign),
  }),
  show: tool({
    description: 'Shows the result of a stored run: what failed, why, and what to do next.',
    input: z.object({
      run: run.optional().describe('default: the newest'),
      json: z.boolean().optional().describe('return the complete run record as JSON'),
    }),
    isReadOnly: true,
    commandLine: ({ run, json }, store) => buildArgs('show', { json, store }, run),
  }),
  log: tool({
    description:
      'Replays a run and prints its trace between two times: messages, faults, disk calls, program output. Request a second or less, around the time of the violation.',
    input: z.object({
      run,
      from: moment,
      to: moment,
      node: z.string().optional().describe('show only this host'),
    }),
    isReadOnly: false,
    commandLine: ({ run, from, to, node }, store) =>
      buildArgs('replay', { log: true, from, to, node, store }, run),
  }),
  confirm: tool({
    description:
      'Reproduces a failed run in real time, with real processes, and counts how often the same violation occurs. Use it before reporting a bug.',
    input: z.object({
      run,
      times: z.int().positive().optional().describe('how many runs (default: 12)'),
      script: z
        .string()
        .optional()
        .describe(
          'a new file, such as repro.mjs: writes and runs a plain Node.js script that reproduces the failure',
        ),
    }),
    isReadOnly: false,
    commandLine: ({ run, times, script }, store) => buildArgs('confirm', { times, script, store }, run),
  }),
  replay: tool({
    description:
      'After a change to the program: runs a failed run again, and if it passes now, the same test under other seeds. Only "valid" proves the fix.',
    input: z.object({ run, runs: z.int().positive().optional().describe('how many other seeds') }),
    isReadOnly: false,
    commandLine: ({ run, runs }, store) => buildArgs('replay', { runs, store }, run),
  }),
  why: tool({
    description:
      'Finds the moment at which the failure of a run became inevitable, and the fault or message that made it so. Takes up to 30 times as long as the run.',
    input: z.object({ run }),
    isReadOnly: false,
    commandLine: ({ run }, store) => buildArgs('why', { store }, run),
  }),
  at: tool({
    description:
      'Runs a command on a host as it was at a given moment of a run, for example to query its database or read its files. The run is not changed. For simulated Node.js programs and actors, an expression can read their variables.',
    input: z.object({
      run,
      moment: z.string().describe('virtual time since the run began (21.3s), or "violation"'),
      host: z.string().optional().describe('default: the only host'),
      command: z
        .array(z.string())
        .default([])
        .describe('the program and its arguments: ["psql", "-c", "select * from seats"]'),
      expression: z.string().optional().describe('a JavaScript expression instead of a command: orders.size'),
    }),
    isReadOnly: true,
    commandLine: ({ run, moment, host, command, expression }, store) =>
      buildArgs('at', { host, eval: expression, store }, run, moment, ...command),
  }),
  shrink: tool({
    description: 'Finds the smallest test that fails as a run did: the fewest faults, operations and hosts.',
    input: z.object({ run }),
    isReadOnly: false,
    commandLine: ({ run }, store) => buildArgs('shrink', { store }, run),
  }),
  check: tool({
    description:
      'Checks a history that was recorded by any tool (JSON Lines, EDN of Jepsen ...): is it linearizable, serializable, without lost elements?',
    input: z.object({
      file: z.string(),
      checker: z.string().optional().describe('default: inferred from the history'),
    }),
    isReadOnly: true,
    commandLine: ({ file, checker }) => buildArgs('check', { checker }, file),
  }),
  explain: tool({
    description: 'Explains a system, a seeded bug, a consistency model or an anomaly, by its name.',
    input: z.object({ name: z.string().describe('raft, snapshot-isolation, G-single, ./my.test.mjs ...') }),
    // Explaining a file loads it, which runs its code.
    isReadOnly: false,
    commandLine: ({ name }) => buildArgs('explain', {}, name),
  }),
  findings: tool({
    description:
      'Lists the findings of stored campaigns, also of one that is still running or was interrupted.',
    input: z.object({ campaign: z.string().optional().describe('the name of a campaign (default: all)') }),
    isReadOnly: true,
    commandLine: ({ campaign }, store) => buildArgs('list', { store }, 'findings', campaign),
  }),
  coverage: tool({
    description:
      "Shows which of a server's code the latest campaign, or test with --coverage, has run. Without a name: the largest regions that never ran, from which to extend the server's module. With a name: the missed lines of each function, its callers, and a run that reaches it.",
    input: z.object({
      name: z.string().optional().describe('a function, or part of the name of a function, package or file'),
      campaign: z.string().optional().describe('the name of a campaign (default: the newest coverage)'),
    }),
    isReadOnly: true,
    commandLine: ({ name, campaign }, store) => buildArgs('list', { campaign, store }, 'coverage', name),
  }),
  runs: tool({
    description: 'Lists the stored runs.',
    input: z.object({}),
    isReadOnly: true,
    commandLine: (_, store) => buildArgs('list', { store }, 'runs'),
  }),
};
