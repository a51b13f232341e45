import { brotliDecompressSync, constants, unzipSync } from 'node:zlib';
import { historyOf } from '../../../histories/builder.ts';
import type { History } from '../../../histories/history.ts';
import { PLACEHOLDER } from '../../../histories/placeholders.ts';
import {
  isCredentialHeader,
  isCredentialPlace,
  redactHeader,
  redactPrintedHeaders,
} from './credential-headers.ts';
import { mapValues, type Position } from './map-values.ts';
import { PatternSet } from './pattern-set.ts';
import { MIN_LENGTH, patternsOfCredential, patternsOfVariable } from './patterns.ts';

/** The values of secret variables, by name. */
export type Secrets = Readonly<Record<string, string>>;

/** Adds variables to `secrets`. A further value of a name, as from a second environment file, is added as `NAME.2`. */
export function withSecrets(
  secrets: Secrets,
  variables: Iterable<readonly [name: string, value: string]>,
): Secrets {
  const all = new Map(Object.entries(secrets));
  for (const [name, value] of variables) {
    let key = name;
    for (let n = 2; (all.get(key) ?? value) !== value; n++) key = `${name}.${n}`;
    all.set(key, value);
  }
  return Object.fromEntries(all);
}

/** Further credentials are redacted only in their headers, which bounds the cost of a test with many sessions. */
const MAX_TRACKED_CREDENTIALS = 200;

const MAX_DECOMPRESSED = 2 ** 26;
const IDENTIFIER = /^[\w./:-]*$/;

/**
 * Replaces secret variables and the values of credential headers by placeholders. Different values get different placeholders, so a
 * redacted history still shows which values were equal.
 */
export class Redactor {
  private secrets: Secrets = {};
  private readonly variables = new PatternSet();
  private readonly credentials = new PatternSet();
  private readonly credentialLabels = new Map<string, string>();
  private readonly numbersCredentials: boolean;

  constructor(secrets: Secrets = {}, { numbersCredentials = true } = {}) {
    this.numbersCredentials = numbersCredentials;
    this.add(secrets);
  }

  add(secrets: Secrets): void {
    const known = this.secrets;
    this.secrets = withSecrets(known, Object.entries(secrets));
    for (const name of Object.keys(this.secrets).sort())
      if (!Object.hasOwn(known, name)) this.variables.add(patternsOfVariable(name, this.secrets[name]!));
  }

  /** Redacts plain data. Returns the same object if it has no secret. */
  redact<T>(data: T): T {
    return mapValues(data, (value, position) => {
      if (typeof value === 'string') return this.redactText(value, position);
      if (this.variables.isEmpty) return value;
      if (typeof value === 'number') return this.redactNumber(value);
      return isBytes(value) ? this.redactBytes(value) : value;
    });
  }

  /** Returns the same history if it has no secret. */
  redactHistory(history: History): History {
    const events = [...history];
    const known = this.credentialLabels.size;
    const redacted = this.redact(events);
    if (redacted === events) return history;
    // A credential may occur before the header that identifies it.
    return historyOf(this.credentialLabels.size > known ? this.redact(events) : redacted);
  }

  /** Redacts only the variables, so that `restore` can undo it. Use it for the settings that a replay needs. */
  redactReversibly<T>(data: T): T {
    return mapValues(data, (value, { isName }) =>
      typeof value === 'string' ? this.variables.redact(value, isName && IDENTIFIER.test(value)) : value,
    );
  }

  restore<T>(data: T): T {
    return mapValues(data, (value) => (typeof value === 'string' ? this.variables.restore(value) : value));
  }

  private redactText(text: string, { field, isInHeaders, isName }: Position): string {
    const content = field === 'body' && !this.variables.isEmpty ? decompressed(text) : undefined;
    const compressedSecret = content && PLACEHOLDER.exec(this.variables.redact(content));
    if (compressedSecret) return compressedSecret[0].replace('>', ':compressed>');
    if (isCredentialPlace(field)) return this.conceal(text);
    const withoutHeaders = isCredentialHeader(field)
      ? redactHeader(field, text, isInHeaders, this.conceal)
      : redactPrintedHeaders(text, this.conceal);
    const keepsWords = isName && IDENTIFIER.test(text);
    return this.credentials.redact(this.variables.redact(withoutHeaders, keepsWords), keepsWords);
  }

  private readonly conceal = (credential: string): string => {
    const asVariable = this.variables.redact(credential);
    if (isPlaceholder(asVariable)) return asVariable;
    let label = this.credentialLabels.get(credential);
    if (label === undefined) {
      const number = this.credentialLabels.size + 1;
      label = this.numbersCredentials ? `credential:${number}` : 'credential';
      this.credentialLabels.set(credential, label);
      if (number <= MAX_TRACKED_CREDENTIALS) this.credentials.add(patternsOfCredential(label, credential));
    }
    return `<${label}>`;
  };

  /** A round number is a setting such as `TOKEN_TTL`, and may equal a time that Momus has recorded. */
  private redactNumber(value: number): number | string {
    if (value % 100 === 0) return value;
    const text = this.variables.redact(String(value));
    return isPlaceholder(text) ? text : value;
  }

  private redactBytes(bytes: object): object {
    const text = Buffer.from(Object.values(bytes)).toString('latin1');
    const redacted = this.variables.redact(text);
    if (redacted === text) return bytes;
    const buffer = Buffer.from(redacted, 'latin1');
    if (ArrayBuffer.isView(bytes)) return buffer;
    return Array.isArray(bytes) ? [...buffer] : { ...buffer };
  }
}

function isPlaceholder(text: string): boolean {
  return PLACEHOLDER.exec(text)?.[0] === text;
}

/** Whether a value is a buffer, or a copy of one as JSON: a list of bytes, or an object with their indices as keys. */
function isBytes(value: unknown): value is object {
  if (typeof value !== 'object' || value === null || !(MIN_LENGTH - 1 in value)) return false;
  return Object.values(value).every((item) => typeof item === 'number' && (item & 255) === item);
}

/** The content of a Latin-1 body in gzip, deflate or Brotli, which may be truncated. Undefined for other bodies. */
function decompressed(body: string): string | undefined {
  if (!/[^\s!-~]/.test(body)) return undefined;
  const formats = [
    [unzipSync, constants.Z_SYNC_FLUSH],
    [brotliDecompressSync, constants.BROTLI_OPERATION_FLUSH],
  ] as const;
  for (const [decompress, finishFlush] of formats) {
    try {
      return decompress(Buffer.from(body, 'latin1'), {
        finishFlush,
        maxOutputLength: MAX_DECOMPRESSED,
      }).toString();
    } catch {
      // The body has another format.
    }
  }
  return undefined;
}
