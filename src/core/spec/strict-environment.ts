/** Whether `MOMUS_STRICT` asks for strict mode. Test runners have no `--strict` flag. */
export function isStrictByEnvironment(): boolean {
  return !['', '0', 'false', 'no'].includes(process.env.MOMUS_STRICT?.trim().toLowerCase() ?? '');
}
