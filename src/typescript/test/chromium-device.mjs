// Runs the browser example in headless Chromium, with the arguments and output of examples/federated-node.
// node chromium-device.mjs CHROMIUM PAGE URL JOB EXAMPLES.json FOLDER
import { once } from "node:events";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { basename, extname, join } from "node:path";
import { chromium } from "playwright-core";

const [executablePath, files, urls, job, examples, folder] = process.argv.slice(2);
const TYPES = { ".html": "text/html", ".wasm": "application/wasm" };

const server = createServer(async ({ url }, response) => {
    const content = await readFile(join(files, basename(url))).catch(() => undefined);
    response.writeHead(content ? 200 : 404, { "Content-Type": TYPES[extname(url)] ?? "text/javascript" }).end(content);
});

// IndexedDB belongs to an origin, so a restarted device needs its earlier port.
await mkdir(folder, { recursive: true });
await once(server.listen(Number(await readFile(join(folder, "port")).catch(() => 0)), "127.0.0.1"), "listening");
await writeFile(join(folder, "port"), `${server.address().port}`);

const browser = await chromium.launchPersistentContext(join(folder, "profile"), {
    executablePath,
    args: ["--disable-gpu"],
});
try {
    const page = await browser.newPage();
    page.setDefaultTimeout(0);
    page.on("console", (message) => console.error(message.text()));
    await page.goto(`http://127.0.0.1:${server.address().port}/index.html`);
    await page.locator("#status").evaluate((status) => {
        new MutationObserver(() => console.log(status.textContent)).observe(status, { childList: true });
    });

    await page.getByLabel("Cluster", { exact: true }).fill(urls);
    await page.getByLabel("Job").fill(job);
    await page.getByLabel("Enrolment token").fill(process.env.OML_ENROLMENT_TOKEN ?? "");
    await page.getByLabel("Examples").setInputFiles(examples);
    await page.getByRole("button", { name: "Take part" }).click();

    const result = page.locator("#prediction:not(:empty), #error:not(:empty)");
    if ((await result.getAttribute("id")) === "error") throw new Error(await result.textContent());
    console.log(await result.textContent());
} finally {
    await browser.close();
    server.close();
}
