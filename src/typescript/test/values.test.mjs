import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { readTarget, readTensor } from "../dist/model/examples.js";
import * as values from "../dist/model/values.js";

const vectors = JSON.parse(readFileSync(new URL("../../../docs/reference/value-vectors.json", import.meta.url)));
const reject = (expected) => {
    throw new Error(expected);
};

test("values are read as the reference's vectors say", () => {
    for (const vector of vectors.values) {
        const { raw } = vector;
        const date = values.toMicroseconds(raw);
        const read = {
            raw,
            normalized: values.normalize(raw),
            key: values.toKey(raw),
            number: values.toNumber(raw),
            integer: values.toInteger(raw)?.toString(),
            boolean: values.toBoolean(raw),
            date: date === undefined ? undefined : values.formatDate(date),
        };
        assert.deepEqual(JSON.parse(JSON.stringify(read)), vector);
    }
});

test("an example's categories and classes are found as the reference's vectors say", () => {
    for (const { known, raw, index } of vectors.categories) {
        const input = { datatype: "BYTES", shape: [], values: known };
        assert.equal(readTensor(input, raw, reject).data[0], known[index] ?? raw);

        const readClass = () => Number(readTarget({ classes: known }, raw, reject).data[0]);
        if (index < 0) assert.throws(readClass, /classes/);
        else assert.equal(readClass(), index);
    }
});
