"use strict";
// Keeps the selected runs in the address, so that they survive paging, sorting and filtering.
(() => {
    const form = document.querySelector(".run-selection");
    const boxes = [...form.querySelectorAll("tbody input[name=run]")];
    const all = form.querySelector("thead input");
    const selected = () => new FormData(form).getAll("run");

    function withSelection(address) {
        const url = new URL(address);
        url.searchParams.delete("selected");
        for (const id of selected())
            url.searchParams.append("selected", id);
        return url.href;
    }

    function update() {
        const count = selected().length;
        const limit = Number(form.dataset.limit);
        const status = form.querySelector("[role=status]");
        status.textContent = count === 0 ? "Select runs to compare" : `${count} selected`;
        if (count > limit)
            status.textContent += `; at most ${limit} can be compared`;

        form.querySelector("button").disabled = count === 0 || count > limit;
        form.querySelector(".run-clear").hidden = count === 0;
        all.checked = boxes.every((box) => box.checked);
        all.indeterminate = !all.checked && boxes.some((box) => box.checked);
        if (count <= limit)
            history.replaceState(null, "", withSelection(location.href));
    }

    form.addEventListener("change", (event) => {
        if (event.target === all)
            boxes.forEach((box) => { box.checked = all.checked; });
        update();
    });

    // Too many IDs would make the address longer than the server accepts.
    const fitsAddress = () => selected().length <= Number(form.dataset.limit);

    document.addEventListener("click", (event) => {
        const link = event.target.closest("main a:not(.run-clear)");
        if (link?.pathname === location.pathname && fitsAddress())
            link.href = withSelection(link.href);
    });

    document.addEventListener("formdata", (event) => {
        if (event.target === form || !event.target.closest("main") || !fitsAddress())
            return;
        event.formData.delete("selected");
        for (const id of selected())
            event.formData.append("selected", id);
    });

    // The back button restores the checkboxes after scripts have run.
    addEventListener("pageshow", update);
})();
