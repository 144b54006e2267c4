// Loads the package with only React Native's globals, and imitates the limits of onnxruntime-react-native 1.24.
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { compileFunction } from "node:vm";
import { buildSync } from "esbuild";
import * as node from "onnxruntime-node";

const entryPoints = [fileURLToPath(new URL("../dist/index.js", import.meta.url))];
const [bundle] = buildSync({
    entryPoints,
    bundle: true,
    write: false,
    globalName: "sdk",
    logLevel: "error",
}).outputFiles;

const crypto = { getRandomValues: (array) => globalThis.crypto.getRandomValues(array) };
const absent = ["Buffer", "process", "TextDecoder", "WebAssembly", "Intl", "URL", "ReadableStream", "structuredClone"];
export const { Device } = compileFunction(`${bundle.text}; return sdk;`, ["crypto", "globalThis", ...absent])(crypto, {
    crypto,
});

export const runtime = {
    env: { versions: { "react-native": "1.24.3" } },
    // The native code loads the view's entire buffer, and never sees the options.
    InferenceSession: { create: (model) => node.InferenceSession.create(new Uint8Array(model.buffer)) },
    Tensor: class extends node.Tensor {
        constructor(type, data, dims) {
            assert.equal(data.byteOffset, 0);
            super(type, data, dims);
        }
    },
};
