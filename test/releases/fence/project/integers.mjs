import { appendFileSync } from 'node:fs';

appendFileSync(
  process.env.MOMUS_OUTPUT,
  '{"type":"invoke","f":"generate"}\n{"type":"ok","value":9007199254740993}\n',
);
