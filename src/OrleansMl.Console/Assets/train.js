"use strict";

// Keeps the training form's preview current. The server writes and checks the YAML; this only fetches the page for the new values.
(() => {
    const form = document.getElementById("train-form");
    const status = document.getElementById("train-status");
    const read = () => `${form.action}?${new URLSearchParams(new FormData(form))}`;
    let shownTarget = form.elements.namedItem("target").value;
    let timer;
    let request;

    async function refresh() {
        const address = read();
        const { signal } = (request = new AbortController());
        let page;
        try {
            const response = await fetch(address, { signal });
            page = new DOMParser().parseFromString(await response.text(), "text/html");
        } catch {
            if (signal.aborted)
                return;
        }

        // An error or the sign-in page has no preview, so it is shown as a page of its own.
        if (!page?.getElementById("train-preview")) {
            location.assign(address);
            return;
        }

        const replace = (id) => document.getElementById(id).replaceWith(page.getElementById(id));
        const target = form.elements.namedItem("target").value;
        if (target !== shownTarget)
            replace("train-columns");
        shownTarget = target;

        // Excluding a column can change which kinds of encoders apply.
        const encodersOf = (root) => [...root.querySelectorAll("#train-encoders option")].map((option) => option.value).join();
        if (encodersOf(page) !== encodersOf(document)) replace("train-encoders");

        // DOMParser parses the contents of noscript as elements.
        page.querySelectorAll("noscript").forEach((element) => element.remove());
        replace("train-preview");
        history.replaceState(null, "", address);
        status.textContent = document.getElementById("train-errors")?.textContent ?? "The preview is up to date.";
    }

    function schedule() {
        // Until the preview is current, its button would start the previous settings.
        document.querySelector("#train-start button")?.setAttribute("disabled", "");
        status.textContent = "";
        request?.abort();
        clearTimeout(timer);
        timer = setTimeout(refresh, 300);
    }

    form.addEventListener("input", schedule);

    // Going back in the history can restore field values that the preview does not show.
    addEventListener("pageshow", () => {
        const isEdited = (field) => {
            if (field.options)
                return [...field.options].some((option) => option.defaultSelected !== option.selected && option.value !== "");
            return /checkbox|radio/.test(field.type) ? field.checked !== field.defaultChecked : field.value !== field.defaultValue;
        };
        if ([...form.querySelectorAll("input, select")].some(isEdited))
            schedule();
    });
})();
