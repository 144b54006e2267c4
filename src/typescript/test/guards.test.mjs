import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { MemoryStore } from "../dist/index.js";
import { Dataset } from "../dist/model/dataset.js";
import { readTensor } from "../dist/model/examples.js";
import { createTensor, stack } from "../dist/model/tensors.js";
import { FolderStore } from "../dist/node.js";
import { Pacing } from "../dist/rounds/pacing.js";
import { DiscreteGaussian } from "../dist/updates/privacy.js";

test("noise follows the discrete Gaussian distribution", () => {
    const noise = new DiscreteGaussian(1.5);
    const samples = Array.from({ length: 100_000 }, () => noise.sample());
    for (let value = -5; value <= 5; value++) {
        const expected = (samples.length * Math.exp(-(value ** 2) / 4.5)) / Math.sqrt(4.5 * Math.PI);
        assert.ok(Math.abs(samples.filter((sample) => sample === value).length - expected) < 7 * Math.sqrt(expected));
    }
});

test("with batch normalization, a single remaining row joins the previous batch", () => {
    const split = (statistics) =>
        [...new Dataset({ manifest: { statistics } }, []).split([0, 1, 2, 3, 4], 2)].join(" ");

    assert.equal(split([]), "0,1 2,3 4");
    assert.equal(split(["mean"]), "0,1 2,3,4");
});

test("values that would be misread are rejected", () => {
    const read = (input, value) =>
        readTensor({ datatype: "FP32", shape: [1], ...input }, value, (expected) => assert.fail(expected));

    assert.throws(() => read({}, ""), /finite number/);
    assert.throws(() => read({ datatype: "UINT8" }, 256), /0 to 255/);
    assert.throws(() => read({ shape: [2, 3] }, Array(3).fill([1, 2])), /shape \[2, 3\]/);
    for (const value of [1_700_000_000_000, "2025-02-30"])
        assert.throws(() => read({ datatype: "INT64", date: true }, value), /ISO 8601/);
    assert.deepEqual(read({ shape: [-1, 2] }, new Float32Array(6)).dims, [3, 2]);
});

test("rows of unequal lengths are padded if they have a mask, and batched separately otherwise", () => {
    const rows = (padding) =>
        [[5], [6, 7], [8]].map((ids) => new Map([["ids", createTensor("INT64", [ids.length], ids, padding)]]));

    assert.equal(stack(rows(1))[0].tensors.get("ids").data.join(), "5,1,6,7,8,1");
    assert.deepEqual(
        stack(rows()).map((batch) => batch.positions),
        [[0, 2], [1]],
    );
});

test("a restarted device stops waiting when its round has finished", async (context) => {
    const store = new MemoryStore();
    await new Pacing(store).recordCheckIn({ job: "job", round: 0 }, { task: "task", round: 1 });
    const restarted = new Pacing(store);
    await restarted.recordCheckIn({ job: "job", round: 0 }, { task: null });
    context.mock.method(globalThis, "setTimeout", (wake) => queueMicrotask(wake));
    let polls = 0;

    await restarted.wait(600, async () => ({ round: polls++ }));

    assert.equal(polls, 2);
});

test("a folder has one user at a time", async (context) => {
    const folder = await mkdtemp(join(tmpdir(), "oml-device-"));
    context.after(() => rm(folder, { recursive: true }));

    const release = await new FolderStore(folder).tryLock();
    assert.equal(await new FolderStore(folder).tryLock(), undefined);
    await release();
    assert.ok(await new FolderStore(folder).tryLock());
});
