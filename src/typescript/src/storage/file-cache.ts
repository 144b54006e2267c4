import { hashOf, hasNativeHash } from "../encoding/bytes.js";
import { OfflineError, PausedError } from "../errors.js";
import type { FileInfo } from "../protocol/messages.js";
import type { Store } from "./store.js";

const PART_BYTES = 1 << 20;

/** Returns the bytes from `start` up to `end`, or the entire file. */
export type RangeReader = (start: number, end: number) => Promise<Uint8Array>;

/**
 * Caches files by hash. They are stored in parts, so that a download resumes without streaming or appending.
 * The last part is written only after the hash has been verified.
 */
export class FileCache {
    constructor(private readonly store: Store) {}

    async has(file: FileInfo): Promise<boolean> {
        const stored = new Set(await this.store.list());
        return partsOf(file).every((part) => stored.has(part.name));
    }

    async download(file: FileInfo, readRange: RangeReader): Promise<void> {
        if (await this.has(file)) return;

        const content = new Uint8Array(file.bytes);
        let entire: Uint8Array | undefined;
        for (const { name, start, end } of partsOf(file)) {
            const stored = await this.store.read(name);
            let part = stored ?? entire ?? (await readRange(start, end));
            if (part.length === file.bytes) {
                entire = part;
                part = part.subarray(start, end);
            }

            if (part.length === end - start) content.set(part, start);
            if (part.length !== end - start || (end === file.bytes && (await hashOf(content)) !== file.sha256)) {
                await this.remove(file);
                throw new OfflineError(`The download of the file ${file.sha256} does not match its size or SHA-256.`);
            }
            if (!stored) await this.store.write(name, part);
        }
    }

    /** Returns the file in a buffer of its own. A damaged file is removed, so that it is downloaded again. */
    async read(file: FileInfo): Promise<Uint8Array> {
        const content = new Uint8Array(file.bytes);
        let isIntact = true;
        for (const { name, start, end } of partsOf(file)) {
            const part = await this.store.read(name);
            if (part?.length === end - start) content.set(part, start);
            else isIntact = false;
        }

        // Hashing a large model in interpreted JavaScript takes too long to repeat at each load.
        if (isIntact && (hasNativeHash() || file.bytes <= PART_BYTES)) {
            isIntact = (await hashOf(content)) === file.sha256;
        }
        if (isIntact) return content;

        await this.remove(file);
        throw new PausedError(
            `The cached file ${file.sha256} is missing or damaged. The next refresh() or takePart() downloads it again.`,
        );
    }

    async evictAllExcept(files: readonly FileInfo[]): Promise<void> {
        for (const name of await this.store.list()) {
            const hash = /^file-([0-9a-f]{64})-\d+/.exec(name)?.[1];
            if (hash && !files.some((file) => file.sha256 === hash)) await this.store.remove(name);
        }
    }

    private async remove(file: FileInfo): Promise<void> {
        for (const part of partsOf(file).reverse()) await this.store.remove(part.name);
    }
}

function partsOf(file: FileInfo): { name: string; start: number; end: number }[] {
    // The hash becomes part of a path.
    if (!/^[0-9a-f]{64}$/.test(file.sha256)) throw new Error(`Expected a file's SHA-256, got '${file.sha256}'.`);

    return Array.from({ length: Math.ceil(file.bytes / PART_BYTES) }, (_, index) => ({
        name: `file-${file.sha256}-${index}`,
        start: index * PART_BYTES,
        end: Math.min(file.bytes, (index + 1) * PART_BYTES),
    }));
}
