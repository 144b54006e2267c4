// Trains devices in headless Chromium, whose WebGPU runs on the software adapter SwiftShader.
// node webgpu-device.mjs CHROMIUM < [{ url, job, enrolmentToken, examples, fault }, …]
// Prints the status of each device's provider after one round, as JSON.
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { basename, extname } from "node:path";
import { json } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { chromium } from "playwright-core";

const TYPES = { ".html": "text/html", ".wasm": "application/wasm" };
const { outputFiles } = await build({
    entryPoints: [fileURLToPath(new URL("webgpu-worker.mjs", import.meta.url))],
    bundle: true,
    format: "esm",
    write: false,
});
const own = { "index.html": "<!doctype html>", "worker.js": outputFiles[0].text };

const server = createServer(async ({ url }, response) => {
    const file = new URL(`../node_modules/onnxruntime-web/dist/${basename(url)}`, import.meta.url);
    const content = own[basename(url)] ?? (await readFile(file).catch(() => undefined));
    response.writeHead(content ? 200 : 404, { "Content-Type": TYPES[extname(url)] ?? "text/javascript" }).end(content);
});
await once(server.listen(0, "127.0.0.1"), "listening");

const browser = await chromium.launch({
    executablePath: process.argv[2],
    // Optimizing the runtime's WebAssembly would cost more time than the tiny models save.
    args: ["--enable-unsafe-webgpu", "--use-webgpu-adapter=swiftshader", "--js-flags=--liftoff-only"],
});
try {
    const page = await browser.newPage();
    page.on("console", (message) => console.error(message.text()));
    await page.goto(`http://127.0.0.1:${server.address().port}/index.html`);

    const takePart = (device) =>
        new Promise((resolve, reject) => {
            // Devices share a worker and its compiled shaders, but the runtime looks for an adapter only once.
            if (!globalThis.worker || device.fault === "missing") {
                globalThis.worker = new Worker("worker.js", { type: "module" });
            }
            const { worker } = globalThis;
            worker.onmessage = ({ data }) => (data.error ? reject(new Error(data.error)) : resolve(data));
            worker.onerror = ({ message }) => reject(new Error(message));
            worker.postMessage(device);
        });
    const statuses = [];
    for (const device of await json(process.stdin)) statuses.push(await page.evaluate(takePart, device));
    console.log(JSON.stringify(statuses));
} finally {
    await browser.close();
    server.close();
}
