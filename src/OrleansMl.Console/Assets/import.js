"use strict";

// The import page. The files stay in the browser, and are sent again for each preview and for the import.
(() => {
    const byId = (id) => document.getElementById(id);
    const form = byId("import");
    const parse = (html) => new DOMParser().parseFromString(html, "text/html");
    const list = (id) => byId(id).value.split(",").map((item) => item.trim()).filter((item) => item);
    const size = (bytes) => `${(bytes / 2 ** 20).toLocaleString("en", { maximumFractionDigits: 1 })} MiB`;

    let running = null;
    let isImporting = false;
    let suggestedName = "";
    let timer;

    function show(status, { problem = "", reason, isReady = false } = {}) {
        byId("footer").hidden = false;
        byId("status").textContent = status;
        byId("detail").textContent = "";
        byId("problem").textContent = problem;
        byId("encodings").hidden = reason !== "invalid_encoding";
        byId("progress").removeAttribute("value");
        byId("progress").hidden = byId("cancel").hidden = running === null;
        byId("retry").hidden = running !== null || isReady;
        byId("accept").disabled = !isReady;
        byId("preview").classList.toggle("stale", !isReady && !isImporting);
    }

    function showProgress(done, total, detail) {
        byId("progress").value = done / Math.max(1, total);
        byId("detail").textContent = detail;
    }

    function errorOf(html, status) {
        const error = parse(html).querySelector("[data-error]");
        return new Error(error?.textContent.trim() || `The server returned status ${status}.`, { cause: error?.dataset.reason });
    }

    function buildBody(commandId) {
        const choices = (key) => [...form.querySelectorAll(`[${key}]`)].filter((each) => each.value).map((each) => [each.getAttribute(key), each.value]);
        const mapOf = (entries) => (entries.length > 0 ? Object.fromEntries(entries) : undefined);
        const options = {
            commandId,
            columnKinds: mapOf([...list("as-text").map((name) => [name, "text"]), ...choices("data-type-of")]),
            personalColumns: mapOf(choices("data-action-of")),
            classNames: list("class-names").length > 0 ? list("class-names") : undefined,
        };

        const body = new FormData();
        body.append("options", JSON.stringify(options));
        for (const [key, value] of [...choices("data-field"), ...list("missing").map((word) => ["missing", word])])
            body.append(key, value);
        for (const file of byId("files").files)
            body.append("file", file);
        return body;
    }

    // Checks the size, name, permission and quota first, because a browser hides an error that arrives during an upload.
    async function check(address, signal) {
        const bytes = [...byId("files").files].reduce((sum, file) => sum + file.size, 0);
        if (bytes > Number(form.dataset.maxBytes))
            throw new Error(`The files have ${size(bytes)}, but an upload can have at most ${size(form.dataset.maxBytes)} (Gateway:MaxUploadBytes).`);

        const response = await fetch(address, { signal });
        if (response.redirected)
            throw new Error("Your session has ended. Reload the page and sign in again.");
        if (!response.ok)
            throw errorOf(await response.text(), response.status);
    }

    // Resolves to the response's text. Unlike fetch, XMLHttpRequest reports the progress of an upload.
    async function upload(path, commandId, signal, onText) {
        const name = byId("dataset-name").value.trim();
        if (!/[^.]/.test(name))
            throw new Error("Enter a name for the dataset.");
        const address = `datasets/${encodeURIComponent(name)}/import`;
        await check(address, signal);

        return new Promise((resolve, reject) => {
            const request = new XMLHttpRequest();
            request.open("POST", address + path);
            request.setRequestHeader("RequestVerificationToken", form.querySelector("input[type=hidden]").value);
            request.setRequestHeader("Accept", onText ? "text/event-stream" : "text/html");
            request.upload.onprogress = (event) => showProgress(event.loaded, event.total, `${size(event.loaded)} of ${size(event.total)}`);
            request.upload.onload = () => show("Reading the rows…");
            request.onprogress = () => onText?.(request.responseText);
            request.onload = () => (request.status < 300 ? resolve(request.responseText) : reject(errorOf(request.responseText, request.status)));
            request.onerror = () => reject(new Error("The connection failed, or a file has changed since you chose it."));
            request.onabort = () => reject(signal.reason);
            signal.addEventListener("abort", () => request.abort());
            request.send(buildBody(commandId));
        });
    }

    function stop() {
        clearTimeout(timer);
        running?.abort();
        running = null;
    }

    async function preview() {
        stop();
        if (byId("files").files.length === 0)
            return;

        const { signal } = (running = new AbortController());
        show("Uploading for the preview…");
        try {
            const fragment = parse(await upload("/preview", undefined, signal)).getElementById("preview");
            const focused = document.activeElement.id;
            byId("preview").replaceWith(fragment);
            byId(focused)?.focus({ preventScroll: true });
            byId("accept").textContent = fragment.dataset.accept;
            running = null;
            show("Nothing is stored yet.", { isReady: true });
        } catch (error) {
            if (signal.aborted)
                return;
            running = null;
            byId("reading").open ||= !byId("preview").hasChildNodes();
            show("Nothing was stored.", { problem: error.message, reason: error.cause });
        }
    }

    function lastEvent(text) {
        const [, name, data] = [...text.matchAll(/^event: (\w+)\ndata: ([^\n]*)\n\n/gm)].at(-1) ?? [];
        return { name, data: data && JSON.parse(data) };
    }

    function showImportProgress(text) {
        const { name, data } = lastEvent(text);
        if (name === "progress")
            showProgress(data.bytesRead, data.bytesTotal, `${data.rows.toLocaleString("en")} rows`);
    }

    function setImporting(value) {
        isImporting = value;
        for (const control of form.querySelectorAll("input, select"))
            control.disabled = value;
    }

    async function accept() {
        const { signal } = (running = new AbortController());
        setImporting(true);
        show("Uploading…");
        byId("cancel").focus();
        try {
            const { name, data } = lastEvent(await upload("", byId("preview").dataset.command, signal, showImportProgress));
            if (name !== "done")
                throw new Error(data?.error ?? "The connection ended before the import did. Try again: the rows are not imported twice.");

            isImporting = false;
            const [dataset, version] = data.manifest.id.split("@");
            const page = data.manifest.anomalies?.some((anomaly) => anomaly.blocks) ? "/validation" : "";
            location.assign(new URL(`datasets/${dataset}${page}?version=${version}`, document.baseURI));
        } catch (error) {
            running = null;
            setImporting(false);
            show(signal.aborted ? "The import was cancelled, unless it had just finished." : "", { problem: signal.aborted ? "" : error.message, isReady: true });
        }
    }

    function suggestName() {
        const [file] = byId("files").files;
        if (!file || byId("dataset-name").value !== suggestedName)
            return;
        const stem = file.name.split(".")[0].toLowerCase().replace(/[^a-z0-9_]+/g, "-").replace(/^[-_]+|-+$/g, "");
        byId("dataset-name").value = suggestedName = (form.dataset.prefix ?? "") + (stem.slice(0, 60) || "data");
    }

    form.addEventListener("change", (event) => {
        if (event.target.id === "files")
            suggestName();

        // Choices about columns do not apply to other files, or to a dataset that has its own types and splits.
        if (["files", "append", "sheet", "header", "separator", "skip-lines", "encoding"].includes(event.target.id))
            byId("preview").replaceChildren();

        // Arrow keys change a select once per option.
        stop();
        if (byId("files").files.length > 0) {
            show("");
            timer = setTimeout(preview, 300);
        }
    });

    form.addEventListener("submit", (event) => event.preventDefault());
    for (const button of byId("encodings").querySelectorAll("button"))
        button.addEventListener("click", () => {
            byId("encoding").value = button.dataset.encoding;
            byId("encoding").focus();
            byId("encoding").dispatchEvent(new Event("change", { bubbles: true }));
        });
    byId("retry").addEventListener("click", preview);
    byId("accept").addEventListener("click", accept);
    byId("cancel").addEventListener("click", () => {
        stop();
        show("Cancelled. Nothing was stored.");
    });

    document.addEventListener("dragover", (event) => {
        event.preventDefault();
        form.classList.add("dragging");
    });
    document.addEventListener("dragleave", () => form.classList.remove("dragging"));
    document.addEventListener("drop", (event) => {
        event.preventDefault();
        form.classList.remove("dragging");
        if (isImporting || event.dataTransfer.files.length === 0)
            return;
        byId("files").files = event.dataTransfer.files;
        byId("files").dispatchEvent(new Event("change", { bubbles: true }));
    });

    // Leaving the page cancels the import.
    addEventListener("beforeunload", (event) => {
        if (isImporting)
            event.preventDefault();
    });
})();
