import { stripVTControlCharacters } from 'node:util';
import type { NodeAssertion, NodeAssertions } from '../../../checkers/any-run/node-assertions.ts';
import type { NodeId } from '../faults/fault.ts';
import { LineSplitter, MAX_LINE, TOO_LONG } from '../text/line-reader.ts';
import type { LogAssertion } from '../world/log-assertion.ts';
import type { Nanos } from '../world/nanos.ts';

type Rule = NodeAssertion & { readonly pattern: RegExp };

/** Turns the lines that servers print into observations for their module's assertions. */
export class LogMatcher {
  private readonly rules: readonly Rule[];
  private readonly checker: NodeAssertions;
  /** The unfinished last line of each stream, by node. */
  private readonly unfinished = new Map<NodeId, Map<string, { lines: LineSplitter; time: Nanos }>>();

  constructor(assertions: readonly LogAssertion[], checker: NodeAssertions) {
    this.rules = assertions.map(ruleOf);
    this.checker = checker;
    for (const rule of this.rules) checker.declare(rule);
  }

  add(node: NodeId, stream: string, chunk: string, time: Nanos): void {
    if (this.rules.length === 0) return;
    if (!this.unfinished.has(node)) this.unfinished.set(node, new Map());
    const streams = this.unfinished.get(node)!;
    const lines = streams.get(stream)?.lines ?? new LineSplitter();
    streams.set(stream, { lines, time });
    for (const line of lines.add(chunk))
      this.match(this.rules, node, line.endsWith('\r') ? line.slice(0, -1) : line, time);
  }

  /** Ends the output of nodes. A kill may have cut a value short, so unfinished lines are searched only for forbidden text. */
  end(nodes: Iterable<NodeId> = this.unfinished.keys()): void {
    const forbidding = this.rules.filter(({ form }) => form === 'forbid');
    for (const node of nodes) {
      for (const { lines, time } of this.unfinished.get(node)?.values() ?? [])
        if (lines.unfinished !== '') this.match(forbidding, node, lines.unfinished, time);
      this.unfinished.delete(node);
    }
  }

  private match(rules: readonly Rule[], node: NodeId, raw: string, time: Nanos): void {
    const line = raw.includes('\x1b') ? stripVTControlCharacters(raw) : raw;
    for (const rule of rules) {
      const match = rule.pattern.exec(line);
      if (match === null) continue;
      const groups: Record<string, string> = rule.form === 'forbid' ? { value: line } : { ...match.groups };
      const missing = Object.keys(groups).find((name) => groups[name] === undefined);
      if (raw.length > MAX_LINE && rule.form !== 'forbid')
        this.checker.reject(rule, `it matches a line of ${node} that is ${TOO_LONG}`);
      else if (missing === undefined)
        this.checker.observe(rule, { node, time, key: groups.key, value: groups.value });
      else this.checker.reject(rule, `its group "${missing}" captured nothing in "${line.slice(0, 120)}"`);
    }
  }
}

function ruleOf(assertion: LogAssertion): Rule {
  // With the flags `g` and `y`, a match would depend on the previous line.
  const pattern = new RegExp(assertion.pattern.source, assertion.pattern.flags.replace(/[gy]/g, ''));
  if ('agree' in assertion) return { ...assertion, pattern, form: 'agree', name: assertion.agree };
  if ('forbid' in assertion) return { ...assertion, pattern, form: 'forbid', name: assertion.forbid };
  return { ...assertion, pattern, form: 'increases', name: assertion.increases };
}
