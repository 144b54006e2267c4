"use strict";

// Errors of the console's routes are pages, whose message is read as text.
async function errorOf(response) {
    const page = new DOMParser().parseFromString(await response.text(), "text/html");
    return page.querySelector("[data-error]")?.textContent.trim() || `The server returned status ${response.status}.`;
}

// Sends changes in order, one request at a time. A request is repeated with the same command ID until the server confirms or
// rejects it, so a delayed copy can never overwrite a later change.
class LabelOutbox {
    static #maxBatch = 50;
    static #retryMilliseconds = 2000;
    static #timeoutMilliseconds = 60000;

    #form;
    #listener;
    #pending = [];
    #isSending = false;

    // The listener has stored(changes), rejected(changes, message) and delayed(message).
    constructor(form, listener) {
        this.#form = form;
        this.#listener = listener;
        addEventListener("beforeunload", (event) => {
            if (this.size > 0)
                event.preventDefault();
        });
    }

    get size() {
        return this.#pending.length;
    }

    add(change) {
        this.#pending.push(change);
        if (!this.#isSending)
            this.#drain();
    }

    async #drain() {
        this.#isSending = true;
        let singles = 0;
        while (this.size > 0) {
            const changes = this.#pending.slice(0, singles > 0 ? 1 : LabelOutbox.#maxBatch);
            const rejection = await this.#send(changes);

            // One invalid change fails its whole request. Sending them one by one saves the others.
            if (rejection !== null && changes.length > 1) {
                singles = changes.length;
                continue;
            }

            singles--;
            this.#pending.splice(0, changes.length);
            if (rejection === null)
                this.#listener.stored(changes);
            else
                this.#listener.rejected(changes, rejection);
        }
        this.#isSending = false;
    }

    // Returns null once the changes are durable, or the reason why the server rejected them.
    async #send(changes) {
        const commandId = crypto.getRandomValues(new Uint32Array(4)).join("-");
        const body = new URLSearchParams(new FormData(this.#form));
        body.set("request", JSON.stringify({ changes, commandId }));

        while (true) {
            try {
                const signal = AbortSignal.timeout(LabelOutbox.#timeoutMilliseconds);
                const response = await fetch(this.#form.action, { method: "POST", body, signal, redirect: "error" });
                if (response.ok)
                    return null;
                if (response.status === 401)
                    this.#listener.delayed("Your session has ended. Sign in again in another tab, and keep this one open.");
                else if (response.status >= 500 || response.status === 408 || response.status === 429)
                    this.#listener.delayed(await errorOf(response));
                else
                    return await errorOf(response);
            } catch {
                this.#listener.delayed("The silo cannot be reached. Keep this page open.");
            }
            await new Promise((resume) => setTimeout(resume, LabelOutbox.#retryMilliseconds));
        }
    }
}
