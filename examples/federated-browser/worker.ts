import { Device, IndexedDbStore } from "@orleansml/device";
import * as runtime from "onnxruntime-web/wasm";

self.onmessage = async ({ data: { urls, job, enrolmentToken, file } }) => {
    try {
        const device = new Device({ url: urls.split(","), job, runtime, store: new IndexedDbStore(), enrolmentToken });
        const examples = JSON.parse(await file.text());
        device.examples = examples;

        await device.run({ onOutcome: (outcome) => self.postMessage({ outcome }) });

        const [prediction] = await device.predict([examples[0]]);
        self.postMessage({ prediction });
    } catch (error) {
        self.postMessage({ error: String(error) });
    }
};
