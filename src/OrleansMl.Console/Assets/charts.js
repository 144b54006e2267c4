"use strict";
// Shows the values under the pointer, and highlights that series in every chart of the page.
(() => {
    const tip = Object.assign(document.createElement("div"), { className: "chart-tip", hidden: true });
    tip.ariaHidden = "true";
    document.body.append(tip);
    let highlighted;

    function highlight(series) {
        if (series === highlighted)
            return;
        highlighted = series;
        for (const shape of document.querySelectorAll(".chart svg [data-series]"))
            shape.classList.toggle("faded", series !== undefined && shape.dataset.series !== series);
    }

    function nearestPoint(svg, event) {
        const pointer = new DOMPoint(event.clientX, event.clientY).matrixTransform(svg.getScreenCTM().inverse());
        let nearest;
        for (const line of svg.querySelectorAll("polyline[data-values]")) {
            [...line.points].forEach((point, index) => {
                const distance = Math.hypot(point.x - pointer.x, point.y - pointer.y);
                if (distance < (nearest?.distance ?? 40))
                    nearest = { distance, line, index };
            });
        }
        if (!nearest)
            return undefined;

        const { name, series, values } = nearest.line.dataset;
        const [x, y] = values.split(" ")[nearest.index].split(",");
        const figure = svg.closest(".chart");
        const label = (selector) => figure.querySelector(selector).textContent;
        return { series, tip: `${name}\n${label(".chart-title")}: ${y}\n${label(".axis")}: ${x}` };
    }

    function show(event) {
        const svg = event.target.closest(".chart > svg");
        const found = event.target.closest("[data-tip], [data-series]:not(svg *)")?.dataset ?? (svg && nearestPoint(svg, event));
        highlight(found?.series);
        tip.hidden = !found?.tip;
        if (tip.hidden)
            return;

        tip.textContent = found.tip;
        tip.style.left = `${Math.max(0, Math.min(event.clientX + 14, innerWidth - tip.offsetWidth - 20))}px`;
        tip.style.top = `${Math.max(0, event.clientY - tip.offsetHeight - 10)}px`;
    }

    document.addEventListener("pointermove", show);
    document.addEventListener("pointerdown", show);
    document.addEventListener("scroll", () => { tip.hidden = true; });
    document.addEventListener("focusin", (event) => highlight(event.target.closest("[data-series]")?.dataset.series));
    document.addEventListener("keydown", (event) => { tip.hidden ||= event.key === "Escape"; });
    document.addEventListener("click", (event) => {
        // A tap only shows the values, because a phone has no pointer to hover with.
        const href = event.target.closest(".chart [data-href]")?.dataset.href;
        if (href && event.pointerType !== "touch")
            location.assign(new URL(href, document.baseURI));
    });
})();
