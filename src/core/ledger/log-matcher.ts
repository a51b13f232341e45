import { stripVTControlCharacters } from 'node:util';
import type { NodeAssertion, NodeAssertions } from '../../../checkers/any-run/node-assertions.ts';
import type { NodeId } from '../faults/fault.ts';
import type { LogAssertion } from '../world/log-assertion.ts';
import type { Nanos } from '../world/nanos.ts';

/** Only this many characters of an unfinished line are kept. */
const MAX_LINE = 1 << 20;

type Rule = NodeAssertion & { readonly pattern: RegExp };

/** Turns the lines that servers print into observations for their module's assertions. */
export class LogMatcher {
  private readonly rules: readonly Rule[];
  private readonly checker: NodeAssertions;
  /** The unfinished last line of each stream, by node. */
  private readonly unfinished = new Map<NodeId, Map<string, { text: string; time: Nanos }>>();

  constructor(assertions: readonly LogAssertion[], checker: NodeAssertions) {
    this.rules = assertions.map(ruleOf);
    this.checker = checker;
    for (const rule of this.rules) checker.declare(rule);
  }

  add(node: NodeId, stream: string, chunk: string, time: Nanos): void {
    if (this.rules.length === 0) return;
    if (!this.unfinished.has(node)) this.unfinished.set(node, new Map());
    const streams = this.unfinished.get(node)!;
    const lines = `${streams.get(stream)?.text ?? ''}${chunk}`.split(/\r?\n/);
    streams.set(stream, { text: lines.pop()!.slice(0, MAX_LINE), time });
    for (const line of lines) this.match(this.rules, node, line, time);
  }

  /** Ends the output of nodes. A kill may have cut a value short, so unfinished lines are searched only for forbidden text. */
  end(nodes: Iterable<NodeId> = this.unfinished.keys()): void {
    const forbidding = this.rules.filter(({ form }) => form === 'forbid');
    for (const node of nodes) {
      for (const { text, time } of this.unfinished.get(node)?.values() ?? [])
        if (text !== '') this.match(forbidding, node, text, time);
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
      if (missing === undefined)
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
