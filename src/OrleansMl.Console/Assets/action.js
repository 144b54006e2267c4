"use strict";

// An action's page. The server validates the values and writes the command; this only fetches the preview, and uploads files.
(() => {
    const form = document.getElementById("action-form");
    const status = document.getElementById("action-status");
    const progress = document.getElementById("action-progress");
    const preview = () => document.getElementById("action-preview");
    const token = form.querySelector("input[type=hidden]");
    let timer;
    let request;

    function readValues(step) {
        const values = new URLSearchParams([...new FormData(form)].filter(([, value]) => typeof value === "string"));
        for (const input of form.querySelectorAll("input[type=file]")) {
            const names = [...input.files].map((file) => (input.webkitdirectory ? file.webkitRelativePath.split("/")[0] : file.name));
            values.set(input.name, [...new Set(names)].join("\n"));
        }
        values.set("step", step);
        return values;
    }

    function showError(message) {
        const notice = Object.assign(document.createElement("p"), { id: "action-errors", className: "notice bad", textContent: message });
        preview().replaceChildren(notice);
        status.textContent = message;
    }

    // Returns whether the values were accepted.
    function show(html) {
        const page = new DOMParser().parseFromString(html, "text/html");
        const next = page.getElementById("action-preview");
        if (!next) {
            showError(page.querySelector("[data-error]")?.textContent ?? "The server sent an unexpected response. Reload the page.");
            return false;
        }

        // DOMParser parses the contents of noscript as elements.
        next.querySelectorAll("noscript").forEach((element) => element.remove());
        const hadFocus = document.activeElement === preview();
        preview().replaceWith(next);
        if (hadFocus) next.focus({ preventScroll: true });
        status.textContent = next.querySelector("#action-errors, #action-summary")?.textContent ?? "";
        followDryRun();
        return !next.querySelector("#action-errors");
    }

    function cancel() {
        clearTimeout(timer);
        request?.abort();
    }

    async function refresh(step) {
        cancel();
        const { signal } = (request = new AbortController());
        try {
            const response = await fetch(form.action, { method: "POST", body: readValues(step), signal });
            return show(await response.text());
        } catch {
            if (!signal.aborted) showError("The silo cannot be reached. Try again.");
            return false;
        }
    }

    function followDryRun() {
        if (preview().hasAttribute("data-pending")) timer = setTimeout(refresh, 700, "review");
    }

    // Unlike fetch, XMLHttpRequest reports the progress of an upload.
    function send(body) {
        const values = readValues("run");
        values.delete(token.name);
        return new Promise((resolve, reject) => {
            const upload = new XMLHttpRequest();
            upload.open("POST", `${new URL(form.action).pathname}?${values}`);
            upload.setRequestHeader("RequestVerificationToken", token.value);
            upload.upload.onprogress = (event) => (progress.value = event.loaded / event.total);
            upload.upload.onload = () => progress.removeAttribute("value");
            upload.onload = () => resolve(upload);
            upload.onerror = () => reject(new Error("The connection failed, or a file has changed since you chose it."));
            upload.send(body);
        });
    }

    async function uploadFiles(event) {
        event.preventDefault();
        event.submitter.disabled = true;
        try {
            // A browser hides an error that arrives while it is still sending, so the values are checked first.
            if (!(await refresh("review"))) return;

            const body = window.buildUpload(form);
            progress.hidden = false;
            status.textContent = "Uploading…";
            const response = await send(body);
            if (response.status < 300) location.assign(response.responseURL);
            else show(response.responseText);
        } catch (error) {
            showError(error.message);
        } finally {
            event.submitter.disabled = false;
            progress.hidden = true;
            preview().querySelector("#action-errors") && preview().focus();
        }
    }

    function selectLine(number) {
        const editor = form.querySelector(".action-editor");
        const lines = editor.value.split("\n");
        const start = lines.slice(0, number - 1).reduce((length, line) => length + line.length + 1, 0);
        editor.focus();
        editor.setSelectionRange(start, start + (lines[number - 1]?.length ?? 0));
    }

    form.addEventListener("input", () => {
        // A confirmation covers only the values that were reviewed.
        preview().querySelector("button.danger")?.setAttribute("disabled", "");
        cancel();
        timer = setTimeout(refresh, 400, "check");
    });
    form.addEventListener("submit", (event) => {
        cancel();
        if (window.buildUpload) uploadFiles(event);
    });
    document.addEventListener("click", (event) => {
        const line = event.target.closest("[data-line]")?.dataset.line;
        if (line) selectLine(Number(line));
    });
    followDryRun();
})();
