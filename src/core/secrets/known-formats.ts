import { createRequire } from 'node:module';

/** The part of secretlint's interface for rules that its scanners use. The scanners are synchronous, unlike its own runner. */
interface Rule {
  readonly meta: { readonly type: string };
  create(
    context: { report(): void; createTranslator(): () => string },
    options: object,
  ): { file(source: { content: string; filePath: string; ext: string }): void };
}

/** Whether a value contains a token in the format of a known service, such as GitHub, AWS or Stripe. */
export function hasKnownFormat(value: string): boolean {
  // Few values are worth loading the rules for.
  if (!/[\w-]{20}/.test(value)) return false;
  const { rules }: { rules: Rule[] } = createRequire(import.meta.url)(
    '@secretlint/secretlint-rule-preset-recommend',
  );
  let isKnown = false;
  const context = { report: () => void (isKnown = true), createTranslator: () => () => '' };
  for (const rule of rules.filter(({ meta }) => meta.type === 'scanner'))
    rule.create(context, { enableIDScanRule: true }).file({ content: value, filePath: '', ext: '' });
  return isKnown;
}
