import * as z from 'zod';
import { campaignSchema } from '../campaign/campaign-schema.ts';
import type { Registry } from '../registry.ts';
import { specSchema } from '../schema.ts';
import { parameters } from '../settings/values.ts';

/** The files that have a schema. */
export const SCHEMAS = { spec: specSchema, campaign: campaignSchema } as const;

/**
 * Returns the JSON Schema of a spec or campaign file, with which editors complete settings and names and flag mistakes. Momus
 * validates with the same schema, and then runs further checks.
 */
export function jsonSchema(file: keyof typeof SCHEMAS, registry: Registry): Record<string, unknown> {
  const schema = z.toJSONSchema(SCHEMAS[file], {
    io: 'input',
    unrepresentable: 'any',
    override({ zodSchema, jsonSchema: out, path }) {
      delete out.readOnly;
      suggest(out, String(path.at(-1)), registry);
      const { def } = zodSchema._zod;
      const isPreprocessed = def.type === 'pipe' && def.in._zod.def.type === 'transform';
      if (isPreprocessed && zodSchema !== parameters) alsoAsText(out);
    },
  });
  // Zod marks preprocessed fields as optional, since a preprocessor may accept undefined.
  const required = file === 'campaign' ? { required: ['seeds'] } : {};
  return { ...schema, ...required, title: `Momus ${file} file` };
}

/** Allows a string for a preprocessed value, unless the schema already declares all of the value's forms. */
function alsoAsText(out: z.core.JSONSchema.BaseSchema): void {
  const { description, anyOf, ...shape } = out;
  for (const key of Object.keys(out)) delete out[key];
  Object.assign(out, {
    ...(description ? { description } : {}),
    anyOf: anyOf ?? [{ type: 'string' }, shape],
  });
}

/** Adds the registered names as examples, for completion in editors. */
function suggest(
  out: z.core.JSONSchema.BaseSchema,
  setting: string,
  { systems, workloads, nemeses }: Registry,
) {
  const names = { system: systems, workload: workloads, nemesis: nemeses }[setting];
  if (names !== undefined && out.type === 'string') out.examples = Object.keys(names);
}
