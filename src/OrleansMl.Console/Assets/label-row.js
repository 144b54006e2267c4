"use strict";

// Builds the elements that show a row. Values reach the page only through textContent, so they can never be markup.
const LabelRow = {
    longText: 40,

    element(tag, text, className = "") {
        return Object.assign(document.createElement(tag), { textContent: text, className });
    },

    render(row, columns) {
        const values = this.element("dl", "", "row-values");
        for (const column of columns) {
            const value = row.values[column] ?? null;
            const pair = this.element("div", "", value?.length > this.longText || columns.length === 1 ? "long" : "");
            const cell = this.element("dd", value ?? "missing", value === null ? "muted" : "");
            cell.dir = "auto";
            pair.append(this.element("dt", column), cell);
            values.append(pair);
        }
        return [...this.review(row), ...row.images.map((image) => this.image(image)), ...(columns.length > 0 ? [values] : [])];
    },

    review(row) {
        const facts = [
            row.label != null && `Current label: ${row.label}.`,
            row.suggested != null && `Classifier: ${row.suggested}.`,
            ...row.annotators.map((vote) => `${vote.annotator}: ${vote.label}.`),
        ].filter(Boolean);
        return facts.length > 0 ? [this.element("p", facts.join(" "), "notice hash")] : [];
    },

    // One or two channels are gray, more are RGB; an alpha channel is ignored.
    image({ column, shape: [height, width, channels], pixels }) {
        const bytes = atob(pixels);
        const data = new ImageData(width, height);
        for (let pixel = 0; pixel < width * height; pixel++) {
            for (let color = 0; color < 3; color++)
                data.data[4 * pixel + color] = bytes.charCodeAt(pixel * channels + (channels < 3 ? 0 : color));
            data.data[4 * pixel + 3] = 255;
        }

        const canvas = Object.assign(document.createElement("canvas"), { width, height });
        canvas.setAttribute("role", "img");
        canvas.setAttribute("aria-label", `Image in column ${column}`);
        canvas.getContext("2d").putImageData(data, 0, 0);
        return canvas;
    },
};
