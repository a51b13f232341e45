import type { Command } from 'commander';
import { EXIT } from '../../findings/exit-codes.ts';
import { choose } from '../flags/choose.ts';
import type { SetExitCode } from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

const FILES = ['spec', 'campaign'] as const;

const EXAMPLE = `
To get validation and completion in a YAML editor, begin the file with
  # yaml-language-server: $schema=campaign.schema.json
and write the schema beside it: momus schema campaign > campaign.schema.json`;

/** Adds `momus schema`. */
export function schemaCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  program
    .command('schema')
    .description('Print the JSON Schema of spec or campaign files, for editors')
    .argument('<file>', FILES.join(' or '))
    .addHelpText('after', EXAMPLE)
    .action(async (file: string) => {
      const kind = choose(file, FILES, 'schema');
      const [{ jsonSchema }, { registry }] = await Promise.all([
        import('../../core/spec/file/json-schema.ts'),
        import('../../run/registry.ts'),
      ]);
      terminal.out(JSON.stringify(jsonSchema(kind, registry), null, 2));
      finish(EXIT.valid);
    });
}
