"use strict";

// Suggests names below the search field. They are the first results of the page that the form opens without this script.
class NameSuggestions {
    static #maxShown = 8;
    static #pauseMilliseconds = 120;

    #form;
    #input;
    #list = Object.assign(document.createElement("div"), { id: "suggestions", className: "suggestions", role: "listbox", ariaLabel: "Suggestions" });
    #selected = 0;
    #timer;
    #request;

    constructor(form) {
        this.#form = form;
        this.#input = Object.assign(form.elements.q, { role: "combobox", ariaAutoComplete: "list" });
        this.#input.setAttribute("aria-controls", this.#list.id);
        form.append(this.#list);
        this.#close();

        addEventListener("keydown", (event) => this.#focusOnSlash(event));
        this.#input.addEventListener("keydown", (event) => this.#press(event));
        this.#input.addEventListener("input", () => this.#schedule());
        this.#input.addEventListener("blur", () => this.#close());
        // A click would otherwise close the list before it reaches the link.
        this.#list.addEventListener("mousedown", (event) => event.preventDefault());
    }

    #focusOnSlash(event) {
        const isTyping = event.target.matches?.("textarea, select, input:not([type=checkbox], [type=radio])");
        if (event.key !== "/" || event.metaKey || event.defaultPrevented || isTyping)
            return;

        event.preventDefault();
        this.#input.focus();
        this.#input.select();
    }

    #press(event) {
        if (event.key === "Escape")
            return this.#input.blur();
        if (this.#list.hidden || event.isComposing)
            return;

        const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
        if (step) {
            event.preventDefault();
            this.#select(this.#selected + step);
        } else if (event.key === "Enter" && this.#list.ariaBusy === "false") {
            // While the suggestions are those of an earlier text, Enter submits the form instead.
            event.preventDefault();
            this.#list.children[this.#selected].click();
        }
    }

    #schedule() {
        this.#cancel();
        this.#list.ariaBusy = "true";
        if (this.#input.value.trim() === "")
            this.#close();
        else
            this.#timer = setTimeout(() => this.#load(), NameSuggestions.#pauseMilliseconds);
    }

    async #load() {
        const address = `${this.#form.action}?${new URLSearchParams({ q: this.#input.value })}`;
        const { signal } = (this.#request = new AbortController());
        try {
            const response = await fetch(address, { signal, redirect: "error" });
            if (!response.ok)
                return this.#close();

            const page = new DOMParser().parseFromString(await response.text(), "text/html");
            this.#show([...page.querySelectorAll("#matches a")], address);
        } catch {
            // Enter still submits the form, and that page says what is wrong.
            if (!signal.aborted)
                this.#close();
        }
    }

    #show(links, address) {
        const textContent = links.length > 0 ? "Show all results" : "No name matches";
        const all = Object.assign(document.createElement("a"), { href: address, className: "all", textContent });
        this.#list.replaceChildren(...links.slice(0, NameSuggestions.#maxShown), all);
        for (const [index, option] of [...this.#list.children].entries())
            Object.assign(option, { id: `suggestion-${index}`, role: "option", tabIndex: -1 });

        Object.assign(this.#list, { hidden: false, ariaBusy: "false" });
        this.#input.ariaExpanded = "true";
        this.#select(0);
    }

    #select(index) {
        const options = [...this.#list.children];
        this.#selected = (index + options.length) % options.length;
        const selected = options[this.#selected];
        for (const option of options)
            option.ariaSelected = String(option === selected);

        this.#input.setAttribute("aria-activedescendant", selected.id);
        selected.scrollIntoView({ block: "nearest" });
    }

    #close() {
        this.#cancel();
        this.#list.hidden = true;
        this.#input.ariaExpanded = "false";
        this.#input.removeAttribute("aria-activedescendant");
    }

    #cancel() {
        clearTimeout(this.#timer);
        this.#request?.abort();
    }
}

for (const form of document.querySelectorAll("form.find"))
    new NameSuggestions(form);
