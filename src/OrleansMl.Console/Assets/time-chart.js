"use strict";

// Shows the values of a time chart's step under the pointer. The readout is outside the chart, because live pages own their elements.
(() => {
    let readout;

    function element(tag, className, ...children) {
        const created = document.createElement(tag);
        created.className = className;
        created.append(...children);
        return created;
    }

    function describe(plot, step) {
        const at = new Date((Number(plot.dataset.from) + step * plot.dataset.step) * 1000);
        const format = { timeZone: "UTC", month: "short", day: "numeric", hour: "2-digit", minute: "2-digit", hourCycle: "h23" };
        const lines = [...plot.querySelectorAll("[data-values]")].map((line, index) =>
            element("div", `key s${index}`,
                element("span", "swatch"),
                element("span", "", line.dataset.name),
                element("strong", "", line.dataset.values.split("|")[step] || "no data")));
        return element("div", "time-values", element("div", "muted", `${at.toLocaleString("en-US", format)} UTC`), ...lines);
    }

    function hide() {
        readout?.remove();
        readout = undefined;
    }

    function show(event) {
        hide();
        const plot = event.target.closest?.(".time-plot > svg");
        if (!plot || event.target.closest(".mark"))
            return;

        const box = plot.getBoundingClientRect();
        const step = Math.floor(((event.clientX - box.left) / box.width) * plot.dataset.steps);
        if (step < 0 || step >= plot.dataset.steps)
            return;

        const x = box.left + ((step + 0.5) / plot.dataset.steps) * box.width;
        readout = element("div", x > innerWidth / 2 ? "time-readout flipped" : "time-readout", describe(plot, step));
        readout.ariaHidden = "true";
        Object.assign(readout.style, { left: `${x}px`, top: `${box.top}px`, height: `${box.height}px` });
        document.body.append(readout);
    }

    addEventListener("pointermove", show);
    addEventListener("pointerdown", show);
    addEventListener("scroll", hide, true);
    addEventListener("keydown", hide);
})();
