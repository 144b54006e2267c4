// Passes the form to a Web Worker, so that training never blocks the page, and shows the worker's progress.
import type { Outcome, Prediction } from "@orleansml/device";

interface Report {
    outcome?: Outcome;
    prediction?: Prediction;
    error?: string;
}

const element = (id: string) => document.getElementById(id) as HTMLElement;
const form = document.forms[0];

form.addEventListener("submit", (event) => {
    event.preventDefault();
    element("start").toggleAttribute("disabled", true);
    for (const id of ["rounds", "prediction", "error"]) element(id).replaceChildren();
    element("status").textContent = "Downloading the model…";

    const worker = new Worker("worker.js", { type: "module" });
    worker.onmessage = ({ data }: MessageEvent<Report>) => (data.outcome ? show(data.outcome) : finish(worker, data));
    worker.onerror = ({ message }) => finish(worker, { error: message ?? "worker.js could not be loaded." });
    worker.postMessage(Object.fromEntries(new FormData(form)));
});

function show({ accepted, round, reason }: Outcome): void {
    const text = accepted ? `Round ${round}: accepted.` : (reason ?? "");
    element("status").textContent = text;
    if (accepted) element("rounds").append(Object.assign(document.createElement("li"), { textContent: text }));
}

function finish(worker: Worker, { prediction, error }: Report): void {
    worker.terminate();
    element("start").toggleAttribute("disabled", false);
    if (error) element("status").replaceChildren();
    element(error ? "error" : "prediction").textContent = error ?? JSON.stringify(prediction);
}
