import { counted } from '../../core/text/counts.ts';
import { type DeclaredTest, type FunctionTests, testsToRun } from '../../core/world/function-tests.ts';
import type { Explanation } from './explanation.ts';

/** Explains a file of function tests. `path` is the path as it appears in commands. */
export function explainTestFile(path: string, { tests }: FunctionTests): Explanation {
  const running = new Set(testsToRun(tests));
  const [first] = tests as [DeclaredTest];
  return {
    name: path,
    kind: 'test file',
    about: `${counted(tests.length, 'test')} in the simulator`,
    sections: [
      {
        heading: 'Tests',
        blocks: [
          { terms: tests.map((test) => [test.name, settingsSummary(test, running.has(test))] as const) },
        ],
      },
      {
        heading: 'Commands',
        blocks: [
          {
            commands: [
              [`momus test ${path}`, 'run all tests, each with its own seeds'],
              [
                `momus test ${path} -t ${JSON.stringify(first.name)} --runs 100`,
                'run one test with other seeds',
              ],
            ],
          },
        ],
      },
    ],
  };
}

/** Summarizes a test's settings: `20 seeds, deposits=20, skipped`. */
export function settingsSummary(
  { seeds, parameters = {}, timeZone, world }: DeclaredTest,
  runs: boolean,
): string {
  return [
    counted(seeds.length, 'seed'),
    ...Object.entries(parameters).map(([name, value]) => `${name}=${value}`),
    ...(timeZone === undefined ? [] : [timeZone]),
    ...(world === undefined ? [] : [`${world} world`]),
    ...(runs ? [] : ['skipped']),
  ].join(', ');
}
