// A driver's session token travels through the controller as JSON text, so that a 64-bit timestamp returns to the driver unchanged.

/** Returns the source text of the field `session` of a valid JSON object. */
export function tokenTextOf(line: string): string | undefined {
  let [depth, fieldStart, colon] = [0, 1, 0];
  let isInString = false;
  let token: string | undefined;
  for (let i = 1; i < line.length; i++) {
    const char = line[i];
    if (char === '\\') i++;
    else if (char === '"') isInString = !isInString;
    else if (isInString) continue;
    else if (char === '{' || char === '[') depth++;
    else if (depth > 0) depth -= char === '}' || char === ']' ? 1 : 0;
    else if (char === ':') colon = i;
    else if (char === ',' || char === '}') {
      if (JSON.parse(line.slice(fieldStart, colon)) === 'session') token = line.slice(colon + 1, i).trim();
      fieldStart = i + 1;
    }
  }
  return token;
}

/** Adds a token's text, if there is one, to the JSON text of an operation. */
export function withToken(operation: string, token: unknown): string {
  return token === undefined ? operation : `${operation.slice(0, -1)},"session":${token}}`;
}
