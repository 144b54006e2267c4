// Runs training graphs with onnxruntime-web in headless Chromium, on one thread.
//
// Usage: node run_in_browser.mjs NODE_MODULES STEPS FOLDER...
//
// Each folder has training.onnx and case.json: {inputs: {name: {type, dims, data}}, frozen: [files of external data]}.
// The first run writes outputs.json, {name: data}, and STEPS steps of SGD follow.
// The last line printed has the median milliseconds of a step for each folder.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";

const [modules, steps, ...folders] = process.argv.slice(2);
const runtime = join(modules, "onnxruntime-web", "dist");

/** Runs in the page. */
async function runAll(count, steps) {
  const ort = await import("/runtime/ort.wasm.min.mjs");
  ort.env.wasm.numThreads = 1;
  const mapValues = (object, map) => Object.fromEntries(Object.entries(object).map(([key, value]) => [key, map(value)]));

  const milliseconds = [];
  for (let folder = 0; folder < count; folder++) {
    const { inputs, frozen = [] } = await (await fetch(`/${folder}/case.json`)).json();
    const externalData = frozen.map((path) => ({ path, data: `/${folder}/${path}` }));
    const session = await ort.InferenceSession.create(`/${folder}/training.onnx`, { externalData });
    const feeds = mapValues(inputs, ({ type, data, dims }) => new ort.Tensor(type, data, dims));
    const outputs = mapValues(await session.run(feeds), (tensor) => [...tensor.data]);
    await fetch(`/${folder}/outputs.json`, { method: "POST", body: JSON.stringify(outputs) });

    const times = [];
    for (let step = 0; step < steps; step++) {
      const start = performance.now();
      const results = await session.run(feeds);
      for (const [name, { data }] of Object.entries(feeds)) {
        const gradient = results[`gradient/${name}`]?.data ?? [];
        for (let i = 0; i < gradient.length; i++) data[i] -= 0.001 * gradient[i];
      }
      times.push(performance.now() - start);
    }
    milliseconds.push(times.sort((a, b) => a - b)[steps >> 1]);
    await session.release();
  }
  return { milliseconds };
}

const page = `<script type="module">
  const result = await (${runAll})(${folders.length}, ${Number(steps)}).catch((error) => ({ error: String(error) }));
  await fetch("/done", { method: "POST", body: JSON.stringify(result) });
</script>`;

let result = { error: "Chromium exited before the page had finished." };

async function respond(request, response) {
  const [, place, name] = request.url.split("/");
  if (place === "") return response.setHeader("Content-Type", "text/html").end(page);
  if (place === "done") {
    result = JSON.parse(await text(request));
    return process.kill(-browser.pid, "SIGKILL");
  }

  const path = join(place === "runtime" ? runtime : folders[place], name);
  if (request.method === "POST") return response.end(await writeFile(path, request));

  const content = await readFile(path);
  response.setHeader("Content-Type", name.endsWith(".mjs") ? "text/javascript" : "application/wasm").end(content);
}

const server = createServer((request, response) => respond(request, response).catch(() => response.writeHead(404).end()));
await once(server.listen(0, "127.0.0.1"), "listening");

const flags = ["--no-sandbox", "--disable-gpu", "--disable-background-networking", "--no-proxy-server", `--user-data-dir=${join(folders[0], "profile")}`];

// Its own process group lets one signal end the launcher script and all of Chromium's processes.
const browser = spawn("chromium-headless-shell", [...flags, `http://127.0.0.1:${server.address().port}/`], { stdio: "ignore", detached: true });
await once(browser, "exit");
server.close().closeAllConnections();

if (result.error) throw new Error(result.error);
console.log(JSON.stringify(result));
