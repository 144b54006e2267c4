import { readFile } from "node:fs/promises";
import { Device } from "@orleansml/device";
import { FolderStore } from "@orleansml/device/node";
import * as runtime from "onnxruntime-node";

const [urls, job, file, folder] = process.argv.slice(2);
if (!folder) throw new Error("Usage: node device.mjs URL[,URL...] JOB EXAMPLES.json FOLDER");

const device = new Device({
    url: urls.split(","),
    job,
    runtime,
    store: new FolderStore(folder),
    enrolmentToken: process.env.OML_ENROLMENT_TOKEN,
});
const examples = JSON.parse(await readFile(file, "utf8"));
device.examples = examples;

await device.run({
    onOutcome: ({ accepted, round, reason }) => console.error(accepted ? `Round ${round}: accepted.` : reason),
});

const [prediction] = await device.predict([examples[0]]);
console.log(JSON.stringify(prediction));
