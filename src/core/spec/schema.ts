import * as z from 'zod';
import * as scripts from './settings/script-values.ts';
import type { SchemaParts } from './settings/setting.ts';
import { type SchemaOf, SETTINGS, type Settings } from './settings/settings.ts';
import * as values from './settings/values.ts';

const PARTS: SchemaParts = {
  // Pass only these functions, so that commands load no more of zod than they use.
  z: {
    array: z.array,
    boolean: z.boolean,
    enum: z.enum,
    int: z.int,
    number: z.number,
    record: z.record,
    string: z.string,
    union: z.union,
  },
  ...values,
  ...scripts,
};

/** The settings that a user specifies. Omitted settings get defaults. */
export type SpecInput = z.output<typeof specSchema>;

/** The settings of a group such as `model.` or `linux.`, by their names within it. The group '' has the top-level settings. */
type FieldsOf<Group extends string> = {
  [Path in keyof Settings as Path extends `${Group}${infer Name}`
    ? Name extends `${string}.${string}`
      ? never
      : Name
    : never]: z.ZodOptional<SchemaOf<Path>>;
};

type GroupOf<Group extends string> = z.ZodOptional<z.ZodObject<FieldsOf<Group>, z.core.$strict>>;

/** Schema of a spec file. */
export const specSchema = values.settings(
  fieldsOf('') as FieldsOf<''> & { model: GroupOf<'model.'>; linux: GroupOf<'linux.'> },
);

function fieldsOf(group: string): Record<string, z.ZodOptional> {
  const fields: Record<string, z.ZodOptional> = {};
  for (const [path, { type }] of Object.entries(SETTINGS)) {
    if (!path.startsWith(group)) continue;
    const [name = '', within] = path.slice(group.length).split('.');
    fields[name] ??= (within === undefined ? type(PARTS) : values.settings(fieldsOf(`${name}.`))).optional();
  }
  return fields;
}
