import type { System } from '../src/core/world/system.ts';
import type { Block } from '../src/report/explain/explanation.ts';
import { explanationPage } from '../src/report/explain/markdown.ts';
import { explainSystem } from '../src/report/explain/system.ts';

/** The text of `momus explain` as Markdown, with a link for the system model's definitions, and one list of workloads. */
export function descriptionOf(system: System): string {
  const explanation = explainSystem(system);
  const { network, nodes, timing } = system.assumes;
  const text = `[System model](../concepts.md#system-models): \`${network}\`, \`${nodes}\`, \`${timing}\`.`;
  const workloads = Object.keys(system.serves).map((name) => `\`${name}\``);
  const shorten = (block: Block): Block[] => {
    if (!('commands' in block) || workloads.length < 3) return [block];
    const commands = block.commands.filter(([, purpose]) => !purpose.startsWith('with workload '));
    return [{ commands }, { text: `\`--workload\` takes ${workloads.join(', ')}.` }];
  };
  const sections = explanation.sections.map((section) => ({
    ...section,
    blocks: section.heading === 'What it assumes' ? [{ text }] : section.blocks.flatMap(shorten),
  }));
  return explanationPage({ ...explanation, sections });
}

/** The details of a passing checker that are alike for all systems. */
const ROUTINE = /^ {4}(expected within|\d+ operations started after)/;

/** The output of a run, with `...` in place of further counterexamples and of the checkers that passed without a measurement. */
export function excerptOf(output: string): string {
  const [verdict = '', ...paragraphs] = output.split('\n\n');
  const checkers = paragraphs.findIndex((text) => /^ {2}[✓✗] /.test(text));
  const second = paragraphs.findIndex((text, i) => i > 0 && /^ {2}\S/.test(text));
  if (second > 0 && second < checkers) paragraphs.splice(second, checkers - second, '  ...');
  const entries = [verdict, ...paragraphs].join('\n\n').split(/\n(?= {2}\S|\n)/);
  return entries
    .map((entry) => (isRoutinePass(entry) ? '  ...' : entry))
    .filter((entry, i, all) => entry !== all[i - 1])
    .join('\n');
}

function isRoutinePass(entry: string): boolean {
  const [heading = '', ...details] = entry.split('\n');
  return heading.startsWith('  ✓ ') && details.every((line) => ROUTINE.test(line));
}
