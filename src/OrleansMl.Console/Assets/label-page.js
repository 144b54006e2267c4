"use strict";

// The labeling and review page. A key is handled synchronously: it answers the row on the screen and shows the next one, and the
// network follows behind. Nothing but a key replaces the row on the screen.
class LabelPage {
    // After this many answers, the unseen rows are chosen again with what was learned from them.
    static #answersPerRefresh = 10;
    static #retryMilliseconds = 3000;

    #root = document.getElementById("labeler");
    #isReview = this.#root.dataset.review === "true";
    #classes = [...this.#root.querySelectorAll("[data-key]")].map((button) => ({
        button,
        key: button.dataset.key,
        name: JSON.parse(button.dataset.name),
    }));
    #find = document.getElementById("find");
    #outbox = new LabelOutbox(document.getElementById("store"), this);

    #columns = [];
    #queue = [];
    #history = [];
    #seen = new Set();
    #digits = "";
    #answersSinceLoad = 0;
    #isLoading = false;
    #isExhausted = false;
    #loadError = null;
    #rejections = [];

    constructor() {
        for (const { button, name } of this.#classes)
            button.addEventListener("click", () => this.#answer(name));
        document.getElementById("keep")?.addEventListener("click", () => this.#keep());
        document.getElementById("skip").addEventListener("click", () => this.#answer(null));
        document.getElementById("undo").addEventListener("click", () => this.#undo());
        this.#find?.addEventListener("input", () => this.#showClasses());
        addEventListener("keydown", (event) => this.#press(event));
        // On a phone, the page's heading would push the classes off the screen.
        if (matchMedia("(max-width: 52rem)").matches)
            this.#root.scrollIntoView();
        this.#load();
    }

    stored(changes) {
        this.#answersSinceLoad += changes.length;
        this.#showSaved();
        this.#refill();
    }

    rejected(changes, message) {
        this.#rejections.push(...changes.map(() => message));
        this.#showSaved();
        this.#refill();
    }

    delayed(message) {
        this.#showSaved(`Not saved yet; retrying. ${message}`);
    }

    #press(event) {
        if (event.target === this.#find)
            return this.#pressInSearch(event);
        // Typing in the console's search field must not label rows.
        if (event.target instanceof HTMLInputElement)
            return;

        const action = this.#actionOf(event);
        if (action === null)
            return;

        event.preventDefault();
        // A key that is held down would answer rows that nobody has read.
        if (!event.repeat)
            action();
    }

    #actionOf(event) {
        const key = event.key.toLowerCase();
        if (event.ctrlKey || event.metaKey || event.altKey)
            return key === "z" && !event.altKey && !event.shiftKey ? () => this.#undo() : null;
        if (key === "/" && this.#find)
            return () => this.#find.focus();

        // On a French keyboard the digit keys produce other characters, and on a Russian one the letter keys do.
        const digit = /^\d$/.exec(key)?.[0] ?? /^Digit(\d)$/.exec(event.code)?.[1];
        if (digit !== undefined)
            return () => this.#type(digit);

        switch (/^[^a-z]$/.test(key) ? event.code.replace("Key", "").toLowerCase() : key) {
            case "s":
                return () => this.#answer(null);
            case "u":
            case "backspace":
                return () => (this.#digits ? this.#clearInput() : this.#undo());
            case "k":
                return this.#isReview ? () => this.#keep() : null;
            case "escape":
                return () => this.#clearInput();
            default:
                return null;
        }
    }

    #pressInSearch(event) {
        if (event.isComposing || (event.key !== "Enter" && event.key !== "Escape"))
            return;

        event.preventDefault();
        const matches = this.#matches();
        const match = matches.find(({ name }) => name.toLowerCase() === this.#find.value.trim().toLowerCase());
        if (event.key === "Enter" && !match && matches.length !== 1)
            return this.#show("hint", `${matches.length} classes match. Type until one is left, or press Escape.`);

        this.#find.blur();
        if (event.key === "Enter")
            this.#answer((match ?? matches[0]).name);
        this.#clearInput();
    }

    #matches() {
        const text = this.#find?.value.trim().toLowerCase() ?? "";
        return this.#classes.filter(({ key, name }) => key.startsWith(this.#digits) && name.toLowerCase().includes(text));
    }

    #type(digit) {
        this.#digits += digit;
        const matches = this.#matches();
        if (matches.length === 0) {
            this.#show("hint", `No class has the key ${this.#digits}. The row was not labeled.`);
            this.#clearInput();
        } else if (matches[0].key === this.#digits) {
            this.#answer(matches[0].name);
        } else {
            this.#showClasses();
        }
    }

    #clearInput() {
        this.#digits = "";
        if (this.#find)
            this.#find.value = "";
        this.#showClasses();
    }

    #keep() {
        const row = this.#queue[0];
        if (row && row.label == null)
            this.#show("hint", "The labels are tied, so there is none to keep. Choose a class.");
        else
            this.#answer(row?.label);
    }

    // A null label skips the row. In a review, skipping stores nothing.
    #answer(label) {
        this.#clearInput();
        const row = this.#queue.shift();
        if (!row)
            return this.#show("hint", "No row was on the screen, so that key labeled nothing.");

        const isStored = label !== null || !this.#isReview;
        if (label !== null)
            this.#outbox.add({ row: row.id, label, action: this.#isReview ? "decide" : "label" });
        else if (isStored)
            this.#outbox.add({ row: row.id, action: "skip" });

        this.#history.push({ row, isStored });
        this.#advance(`Row ${this.#history.length}: ${label ?? "skipped"}`);
        this.#refill();
    }

    #undo() {
        this.#clearInput();
        const last = this.#history.pop();
        if (!last)
            return this.#show("hint", "There is nothing to undo on this page.");

        if (last.isStored)
            this.#outbox.add({ row: last.row.id, action: this.#isReview ? "reopen" : "remove" });
        this.#queue.unshift(last.row);
        this.#advance(`Row ${this.#history.length + 1}: undone`);
    }

    #advance(message) {
        this.#show("hint", null);
        this.#show("last", message);
        this.#showRow();
        this.#showSaved();
    }

    #refill() {
        const isStale = !this.#isReview && this.#answersSinceLoad >= LabelPage.#answersPerRefresh;
        if (isStale || (this.#queue.length === 0 && this.#outbox.size === 0))
            this.#load();
    }

    async #load() {
        if (this.#isLoading)
            return;

        this.#isLoading = true;
        this.#answersSinceLoad = 0;
        const wasSettled = this.#outbox.size === 0;
        const answers = this.#history.length;
        let canRetry = true;
        try {
            const response = await fetch(this.#root.dataset.rows, { redirect: "error" });
            canRetry = response.status >= 500 || response.status === 429;
            if (!response.ok)
                throw new Error(await errorOf(response));
            this.#merge(await response.json());
            this.#loadError = null;
        } catch (error) {
            this.#loadError = `Rows could not be loaded. ${error.message}`;
            if (canRetry)
                setTimeout(() => this.#load(), LabelPage.#retryMilliseconds);
        }
        this.#isLoading = false;

        // A response that was computed before the last answers arrived may consist of just those rows.
        this.#isExhausted = wasSettled && answers === this.#history.length && this.#queue.length === 0;
        if (this.#queue.length === 0 || !this.#seen.has(this.#queue[0].id))
            this.#showRow();
        this.#showSaved();
        if (this.#loadError === null && !this.#isExhausted)
            this.#refill();
    }

    // Rows that were on the screen keep their places: the current one, and those that undo has put back.
    #merge({ rows, columns, notes }) {
        const kept = this.#queue.filter((row) => this.#seen.has(row.id));
        this.#queue = [...kept, ...rows.filter((row) => !this.#seen.has(row.id))];
        this.#columns = columns;

        document.getElementById("notes").replaceChildren(...notes.map((note) => LabelRow.element("p", note)));
    }

    #showRow() {
        const row = this.#queue[0];
        const view = document.getElementById("row");
        view.replaceChildren(...(row ? LabelRow.render(row, this.#columns) : []));
        view.dataset.id = row?.id ?? "";
        view.scrollTop = 0;
        this.#show("row-reason", row?.reason);
        this.#show("row-title", row ? `Row ${this.#history.length + 1}` : this.#emptyTitle());
        if (row) {
            this.#seen.add(row.id);
            this.#isExhausted = false;
        }
    }

    #emptyTitle() {
        if (this.#loadError !== null)
            return "No rows";
        if (!this.#isExhausted)
            return "Loading rows…";
        return this.#isReview ? "No labels are left to review" : "No rows are left in this order";
    }

    #showClasses() {
        const matches = this.#matches();
        for (const entry of this.#classes)
            entry.button.hidden = !matches.includes(entry);
    }

    #showSaved(delay = null) {
        const rejected = this.#rejections.length;
        const rejection = rejected > 0 && `Changes that were rejected: ${rejected}. ${this.#rejections.at(-1)}`;
        const settled = rejected > 0 ? "Some changes were not saved." : "All changes are saved.";
        this.#show("saved", this.#outbox.size > 0 ? `Saving ${this.#outbox.size}…` : settled);
        this.#show("problem", [rejection, delay, this.#loadError].filter(Boolean).join(" "));
    }

    #show(id, text) {
        const element = document.getElementById(id);
        if (element.textContent !== (text ?? ""))
            element.textContent = text ?? "";
        element.hidden = !text;
    }
}

new LabelPage();
