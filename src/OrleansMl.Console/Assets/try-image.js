// Fills an image input of the try-it form from a file. The browser decodes and resizes it, so the silo needs no image library.
for (const field of document.querySelectorAll("[data-image]")) {
    const [height, width, channels] = field.dataset.image.split(",").map(Number);
    const isChannelsFirst = "channelsFirst" in field.dataset;
    const maximum = "scaled" in field.dataset ? 1 : 255;
    const text = document.getElementById(field.dataset.target);
    const status = field.querySelector("p");
    const canvas = Object.assign(field.querySelector("canvas"), { width, height });
    const context = canvas.getContext("2d", { willReadFrequently: true });

    const range = (length, element) => Array.from({ length }, (_, index) => element(index));

    function toTensor(rgba) {
        const value = (y, x, channel) => {
            const at = 4 * (y * width + x);
            const byte = channels === 1 ? Math.round(0.299 * rgba[at] + 0.587 * rgba[at + 1] + 0.114 * rgba[at + 2]) : rgba[at + channel];
            return maximum === 1 ? Number((byte / 255).toFixed(4)) : byte;
        };
        return isChannelsFirst
            ? range(channels, channel => range(height, y => range(width, x => value(y, x, channel))))
            : range(height, y => range(width, x => range(channels, channel => value(y, x, channel))));
    }

    // Drawn from the text, so that it shows what the model receives.
    function preview() {
        let values;
        try {
            values = [JSON.parse(text.value)].flat(Infinity);
        } catch {
            values = [];
        }
        canvas.hidden = values.length !== height * width * channels;
        if (canvas.hidden) return;

        const image = context.createImageData(width, height);
        for (let pixel = 0; pixel < width * height; pixel++) {
            const read = channel => (255 / maximum) * values[isChannelsFirst ? channel * width * height + pixel : pixel * channels + channel];
            image.data.set([...range(3, channel => read(channels === 1 ? 0 : channel)), channels === 4 ? read(3) : 255], 4 * pixel);
        }
        context.putImageData(image, 0, 0);
    }

    field.querySelector("input").addEventListener("change", async ({ target }) => {
        const [file] = target.files;
        if (!file) return;

        try {
            const bitmap = await createImageBitmap(file);
            context.clearRect(0, 0, width, height);
            if (channels < 4) {
                context.fillStyle = "white";
                context.fillRect(0, 0, width, height);
            }
            context.imageSmoothingQuality = "high";
            context.drawImage(bitmap, 0, 0, width, height);
            text.value = JSON.stringify(toTensor(context.getImageData(0, 0, width, height).data));
            status.textContent = `Read ${bitmap.width} × ${bitmap.height} pixels.`;
        } catch {
            text.value = "";
            status.textContent = "This file is not an image that the browser can read. Choose a PNG or JPEG file.";
        }
        preview();
    });
    text.addEventListener("change", preview);
    preview();
}
