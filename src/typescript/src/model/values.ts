// How a raw value becomes a category, number, boolean or date, as docs/reference/values.md defines it.

const PADDING = /[\p{White_Space}\uFEFF]/u;
const NUMBER_LETTERS = /^[0-9.,+\-/:%０-９．，＋－／：％ \u3000]*$/u;
const DECIMAL = /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i;
const DATE =
    /^(\d{4}-\d\d-\d\d)(?:[T ]((?:[01]\d|2[0-3]):\d\d)(?:(:\d\d)(?:\.(\d+))?)?(?:Z|([+-]\d\d)(?::?(\d\d))?)?)?$/;
const TRUE = "true yes y t on ja j oui sí si wahr vrai verdadero".split(" ");
const FALSE = "false no n f off nein nee non falsch faux falso".split(" ");

export function normalize(raw: string): string {
    let [start, end] = [0, raw.length];
    while (start < end && PADDING.test(raw[start])) start++;
    while (start < end && PADDING.test(raw[end - 1])) end--;

    const text = raw.slice(start, end).replace(/[\u00A0\u202F]/g, " ");
    return text.normalize(/[０-９]/u.test(text) && NUMBER_LETTERS.test(text) ? "NFKC" : "NFC");
}

export function toKey(text: string): string {
    return normalize(text).replace(/^(-?\d+)\.0+$/, "$1");
}

export function toNumber(raw: string): number | undefined {
    const text = normalize(raw);
    const number = DECIMAL.test(text)
        ? Number(text)
        : /^(true|false)$/i.test(text)
          ? Number(text.length === 4)
          : Number.NaN;
    return Number.isFinite(number) ? number : undefined;
}

export function toInteger(raw: string): bigint | undefined {
    const text = normalize(raw);
    if (/^[+-]?\d+$/.test(text) && BigInt.asIntN(64, BigInt(text)) === BigInt(text)) return BigInt(text);

    const number = toNumber(text);
    return number !== undefined && Number.isSafeInteger(number) ? BigInt(number) : undefined;
}

export function toBoolean(text: string): boolean | undefined {
    const number = toNumber(text);
    if (number !== undefined) return number === 0 || number === 1 ? number === 1 : undefined;

    const word = normalize(text).toLowerCase();
    return TRUE.includes(word) ? true : FALSE.includes(word) ? false : undefined;
}

/** Returns a date as microseconds since 1970. A time without an offset is in UTC. */
export function toMicroseconds(text: string): bigint | undefined {
    const match = DATE.exec(normalize(text));
    if (!match) return undefined;

    // JavaScript would read February 30 as a day in March.
    const [, day, time = "00:00", seconds = ":00", fraction = "", hours = "+00", minutes = "00"] = match;
    const milliseconds = Date.parse(`${day}T${time}${seconds}${hours}:${minutes}`);
    if (Number.isNaN(milliseconds) || !new Date(day).toJSON()?.startsWith(day)) return undefined;

    return BigInt(milliseconds) * 1000n + BigInt(fraction.padEnd(6, "0").slice(0, 6));
}

/** Writes a date as a category or key, without the time at midnight. */
export function formatDate(microseconds: bigint): string {
    const fraction = ((microseconds % 1_000_000n) + 1_000_000n) % 1_000_000n;
    const whole = new Date(Number((microseconds - fraction) / 1000n)).toJSON().slice(0, 19).replace("T", " ");
    return `${whole}.${String(fraction).padStart(6, "0")}`.replace(/\.?0{1,6}$/, "").replace(/ 00:00:00$/, "");
}

const FORMS = [String, normalize, toKey];
const VOCABULARIES = new WeakMap<readonly string[], Map<string, number>[]>();

/** Returns the position of the category or class that a value stands for, or -1. The closest spelling wins. */
export function indexIn(values: readonly string[], value: string): number {
    const levels =
        VOCABULARIES.get(values) ??
        FORMS.map((form) => new Map(values.map((known, i) => [form(known), i] as const).reverse()));
    VOCABULARIES.set(values, levels);
    for (const [level, form] of FORMS.entries()) {
        const index = levels[level].get(form(value));
        if (index !== undefined) return index;
    }

    const date = toMicroseconds(value);
    if (date !== undefined) return levels[2].get(formatDate(date)) ?? -1;

    // "yes" and "no" are booleans; "1" alongside "2" and "3" is not.
    const booleans = values
        .slice(0, 3)
        .map((known) => (/^(\D+|[01](\.0)?)$/.test(normalize(known)) ? toBoolean(known) : undefined));
    const isBoolean = !booleans.includes(undefined) && new Set(booleans).size === booleans.length;
    return isBoolean ? booleans.indexOf(toBoolean(value)) : -1;
}
