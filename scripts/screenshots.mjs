#!/usr/bin/env node
// The browser's part of scripts/screenshots, which describes the options.
import { mkdirSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";

const manualImages = {
    "console-overview": "",
    "console-dataset": "datasets/parcels",
    "console-compare": "experiments/compare?run=parcels-small&run=parcels-wide&run=parcels-deep",
    "console-model": "models/parcels-late",
    "console-run": "runs/parcels-trees",
};

// A contact sheet shows the top of each page, down to the height of a cell.
const windows = [
    { width: 1400, height: 900, columns: 2, rows: 2, scale: 0.7, cellHeight: 1250 },
    { width: 390, height: 844, columns: 5, rows: 1, scale: 1, cellHeight: 1700 },
];
const schemes = ["light", "dark"];
const maxHeight = 4000;

const { values: options } = parseArgs({
    options: {
        playwright: { type: "string" },
        url: { type: "string" },
        all: { type: "string" },
        only: { type: "string", default: "" },
        page: { type: "string", multiple: true, default: [] },
    },
});
const root = `${options.url}/console/`;

function report(problem) {
    console.error(problem);
    process.exitCode = 1;
}

// Routes alternate between a word and a name, as in models/NAME/versions/NUMBER.
function routeOf(path) {
    const address = new URL(path, root);
    const segments = path.split("?")[0].split("/");
    const firstName = ["experiments", "lineage"].includes(segments[0]) ? 2 : 1;
    const route = segments.map((segment, index) => (index >= firstName && (index - firstName) % 2 === 0 ? "_" : segment));
    return [...route, address.searchParams.get("tab"), address.searchParams.get("view")].filter(Boolean).join("-") || "overview";
}

async function signIn(page) {
    await page.goto(root);
    if (await page.getByLabel("API key", { exact: true }).count() === 0)
        return;
    if (!process.env.OML_API_KEY)
        throw new Error(`${options.url} requires a key. Set OML_API_KEY.`);

    await page.getByLabel("API key", { exact: true }).fill(process.env.OML_API_KEY);
    await page.keyboard.press("Enter");
    await page.getByRole("navigation", { name: "Console" }).waitFor();
}

// Returns false if the address is an error or a file.
async function open(page, path, source) {
    const response = await page.request.get(root + path, { timeout: 120_000 });
    if (!response.ok())
        report(`${path} returns ${response.status()} (linked from ${source})`);
    const headers = response.headers();
    if (!response.ok() || !headers["content-type"]?.startsWith("text/html") || headers["content-disposition"])
        return false;

    await page.goto(root + path, { waitUntil: "networkidle" });
    return true;
}

async function takeVariants(page, name) {
    for (const { width, height } of windows) {
        await page.setViewportSize({ width, height });
        const size = await page.evaluate(() => [document.documentElement.scrollWidth, document.documentElement.scrollHeight]);
        if (size[0] > width)
            report(`${page.url()} is ${size[0]} px wide in a window of ${width} px`);

        // A tall window, unlike a full-page screenshot, also stretches the navigation.
        await page.setViewportSize({ width, height: Math.min(size[1], maxHeight) });
        for (const colorScheme of schemes) {
            await page.emulateMedia({ colorScheme });
            await page.screenshot({ path: join(options.all, `${name}.${width}.${colorScheme}.png`) });
        }
    }
}

// Follows the links from the overview, and takes the first page of each route.
async function takeAllPages(page) {
    const pending = new Map(["", "find?q=a"].map((path) => [routeOf(path), { path, source: "the start" }]));
    for (const [index, path] of options.page.entries())
        pending.set(`${routeOf(path)}-${index + 1}`, { path, source: "--page" });

    const taken = [];
    for (const [name, { path, source }] of pending) {
        if (!(await open(page, path, source)))
            continue;

        const links = await page.$$eval("a[href]", (anchors) => anchors.map((a) => new URL(a.getAttribute("href"), document.baseURI).href));
        for (const link of links.filter((each) => each.startsWith(root))) {
            const target = link.slice(root.length).split("#")[0];
            if (!pending.has(routeOf(target)))
                pending.set(routeOf(target), { path: target, source: path || "the overview" });
        }

        if (new RegExp(options.only).test(path)) {
            await takeVariants(page, name);
            taken.push({ name, path });
        }
    }
    return taken.sort((a, b) => a.name.localeCompare(b.name));
}

async function takeSheet(page, pages, { width, columns, scale, cellHeight }, scheme, number) {
    const cellWidth = Math.round(width * scale);
    const escape = (text) => text.replace(/[&<"]/g, (character) => `&#${character.charCodeAt(0)};`);
    const cells = pages.map(({ name, path }) =>
        `<figure><p>/${escape(path)}</p><img src="${encodeURIComponent(name)}.${width}.${scheme}.png"></figure>`);
    const file = join(options.all, `sheet-${width}-${scheme}-${String(number).padStart(2, "0")}`);
    writeFileSync(`${file}.html`, `<!DOCTYPE html><meta charset="utf-8"><style>
        body { display: grid; grid-template-columns: repeat(${columns}, ${cellWidth}px); gap: 8px; margin: 0; background: #555; }
        figure { margin: 0; max-height: ${cellHeight * scale}px; overflow: hidden; }
        p { margin: 4px; color: white; font: 14px sans-serif; white-space: nowrap; }
        img { width: 100%; }
        </style>${cells.join("")}`);

    await page.setViewportSize({ width: columns * (cellWidth + 8) - 8, height: 100 });
    await page.goto(pathToFileURL(`${file}.html`).href);
    await page.screenshot({ path: `${file}.png`, fullPage: true });
}

async function takeSheets(page, pages) {
    for (const window of windows) {
        const size = window.columns * window.rows;
        for (const scheme of schemes) {
            for (let start = 0; start < pages.length; start += size)
                await takeSheet(page, pages.slice(start, start + size), window, scheme, start / size + 1);
        }
    }
}

async function takeManualImages(page) {
    for (const [name, path] of Object.entries(manualImages)) {
        if (await open(page, path, "the manual's images"))
            await page.screenshot({ path: `docs/images/${name}.png` });
    }
}

const { chromium } = createRequire(import.meta.url)(options.playwright);
const browser = await chromium.launch({
    executablePath: process.env.OML_TEST_CHROMIUM ?? "/usr/bin/chromium-headless-shell",
    // Chromium does not start as root with its sandbox.
    chromiumSandbox: process.getuid() !== 0,
    args: ["--disable-gpu"],
});
try {
    const page = await browser.newPage({ viewport: { width: 1400, height: 900 }, reducedMotion: "reduce" });
    page.setDefaultTimeout(120_000);
    page.on("pageerror", (error) => report(`${page.url()}: ${error.message}`));
    await signIn(page);

    if (options.all) {
        mkdirSync(options.all, { recursive: true });
        const pages = await takeAllPages(page);
        await takeSheets(page, pages);
        console.log(`${pages.length} pages and their contact sheets are in ${options.all}`);
    } else {
        await takeManualImages(page);
    }
} finally {
    await browser.close();
}
