import { UsageError } from '../../core/errors/usage-error.ts';
import { didYouMean } from '../../core/text/did-you-mean.ts';
import { inQuotes } from '../../core/text/in-quotes.ts';
import { EXIT } from '../../findings/exit-codes.ts';
import { explanationText } from '../../report/explain/terminal.ts';
import { topicsOf } from '../../report/explain/topics.ts';
import { registryWith } from '../../run/user-files/registry-with.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** `momus explain`: prints every explanation of a name. One name may refer to several things, such as a system and a workload. */
export async function explain(name: string | undefined, json: boolean, terminal: Terminal): Promise<number> {
  if (name === undefined)
    throw new UsageError('name a topic to explain: a system, a bug, a model or an anomaly');
  const topics = topicsOf(await registryWith({ system: name }));
  const explainers = topics.get(name);
  if (explainers === undefined) {
    const hint = didYouMean(name, topics.keys());
    throw new UsageError(
      `unknown topic ${inQuotes(name)}${hint}; momus list names the systems, bugs, workloads, nemeses and checkers`,
    );
  }
  const explanations = explainers.map((createExplanation) => createExplanation());
  if (json) terminal.out(JSON.stringify(explanations, null, 2));
  else
    terminal.out(
      explanations
        .map((explanation) => explanationText(explanation, terminal, terminal.momus))
        .join('\n\n\n'),
    );
  return EXIT.valid;
}
