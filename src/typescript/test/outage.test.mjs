import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import * as runtime from "onnxruntime-node";
import { Device, MemoryStore } from "../dist/index.js";

const OUTAGE_SECONDS = 60;
const FAULTS = {
    503: () => Response.json({ error: "down", code: "unavailable" }, { status: 503, headers: { "Retry-After": "7" } }),
    "a refused connection": () => Promise.reject(new TypeError("fetch failed")),
    "dropped packets": (signal) => once(signal, "abort").then(() => Promise.reject(signal.reason)),
};

for (const [name, fail] of Object.entries(FAULTS)) {
    test(`a running device outlasts a minute of ${name}`, async (context) => {
        let seconds = 0;
        const timers = new Set();
        context.mock.method(globalThis, "clearTimeout", (timer) => timers.delete(timer));
        context.mock.method(globalThis, "setTimeout", (fire, milliseconds) => {
            const timer = { fire, due: seconds + milliseconds / 1000 };
            timers.add(timer);
            return timer;
        });

        const failedAt = new Set();
        let hasRecovered = false;
        const fetch = async (url, { signal }) => {
            if (seconds < OUTAGE_SECONDS) {
                failedAt.add(new URL(url).port);
                return fail(signal);
            }
            hasRecovered = true;
            // A conflict means that the job has ended.
            if (url.endsWith("/model")) return Response.json({ error: "ended", code: "conflict" }, { status: 409 });
            return Response.json({ device: 1, token: "token" });
        };
        const url = ["http://127.0.0.1:1", "http://127.0.0.1:2"];
        const device = new Device({ url, job: "job", store: new MemoryStore(), runtime, fetch });

        const stopped = device.run().then(() => true);
        while (!(await Promise.race([stopped, setImmediate(false)]))) {
            // Time passes only while the device waits for a timer.
            const [next] = [...timers].sort((a, b) => a.due - b.due);
            if (!next || hasRecovered) continue;
            seconds = next.due;
            timers.delete(next);
            next.fire();
        }

        assert.ok(seconds >= OUTAGE_SECONDS && seconds < 2 * OUTAGE_SECONDS, `${seconds} s`);
        assert.equal(failedAt.size, url.length);
    });
}
