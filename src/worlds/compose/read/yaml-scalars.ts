const INTEGER = /^([-+]?)(0x[\da-f]+|0o?[0-7]+|0b[01]+|[1-9]\d*|0)$/i;
const FLOAT = /^[-+]?(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i;
const TIMESTAMP = /^(\d{4}-\d\d-\d\d)(?:[Tt ](\d\d:\d\d:\d\d)(\.\d+)?(Z|[-+]\d\d:\d\d)?)?$/;

const [MIN_INTEGER, MAX_INTEGER] = [-(2n ** 63n), 2n ** 64n - 1n];

/**
 * Returns the value that Compose gives an unquoted YAML scalar that looks like a number, or undefined for any other
 * scalar. Compose accepts the forms of YAML 1.1, such as `0644` and `1_000`. The result is a string if JavaScript would
 * print the number differently from Go.
 */
export function composeNumber(source: string): number | string | undefined {
  if (!/^[-+.\d]/.test(source)) return undefined;
  const text = integerText(source.replaceAll('_', '')) ?? floatText(source.replaceAll('_', ''));
  return text !== undefined && String(Number(text)) === text ? Number(text) : text;
}

/**
 * Returns the string that Compose produces for an unquoted date, which it parses as a time. Undefined for any other
 * scalar.
 */
export function composeTime(source: string): string | undefined {
  const [, date, time = '00:00:00', fraction = '', zone = 'Z'] = TIMESTAMP.exec(source) ?? [];
  if (date === undefined || Number.isNaN(Date.parse(`${date}T${time}Z`))) return undefined;
  // A time after `T` needs a zone, and a time after a space must not have one.
  if (source.length > date.length && (source[date.length] === ' ') === /(Z|[-+]\d\d:\d\d)$/.test(source))
    return undefined;
  const offset = zone.replace(':', '');
  return `${date} ${time}${fraction.replace(/\.?0*$/, '')} ${zone === 'Z' ? '+0000 UTC' : `${offset} ${offset}`}`;
}

function integerText(source: string): string | undefined {
  const [, sign, digits] = INTEGER.exec(source) ?? [];
  if (digits === undefined) return undefined;
  const value = BigInt(digits.replace(/^0(?=\d)/, '0o')) * (sign === '-' ? -1n : 1n);
  return value >= MIN_INTEGER && value <= MAX_INTEGER ? String(value) : undefined;
}

/** Formats a float like Go's `%v`. */
function floatText(source: string): string | undefined {
  const value = Number(source);
  if (!FLOAT.test(source) || !Number.isFinite(value)) return undefined;
  const [digits, power] = value.toExponential().split('e') as [string, string];
  const exponent = Number(power);
  if (exponent >= -4 && exponent < 6) return String(value);
  return `${digits}e${power[0]}${power.slice(1).padStart(2, '0')}`;
}
