// The only module that may import from Node.js: bundlers for browsers and React Native never reach it.
import { randomUUID } from "node:crypto";
import { mkdir, open, readdir, readFile, rename, rm, stat, utimes, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import type { Store } from "./storage/store.js";

const HEARTBEAT_MS = 10_000;
// Process IDs are reused, so a lock also expires.
const LOCK_EXPIRY_MS = 300_000;

/** Keeps a device's state in a folder, in files that only the current user can read. */
export class FolderStore implements Store {
    private readonly folder: string;

    constructor(folder: string) {
        if (!folder) throw new TypeError("FolderStore: expected the path of a folder.");
        this.folder = resolve(folder);
    }

    read(name: string): Promise<Uint8Array | undefined> {
        return readFile(join(this.folder, name)).catch(ignoreMissing);
    }

    async write(name: string, content: Uint8Array): Promise<void> {
        await mkdir(this.folder, { recursive: true, mode: 0o700 });
        const temporary = join(this.folder, `${name}.tmp`);
        await writeFile(temporary, content, { mode: 0o600, flush: true });
        await rename(temporary, join(this.folder, name));

        // Windows cannot flush a folder.
        if (process.platform === "win32") return;
        const folder = await open(this.folder);
        await folder.sync().finally(() => folder.close());
    }

    remove(name: string): Promise<void> {
        return rm(join(this.folder, name), { force: true });
    }

    async list(): Promise<string[]> {
        return (await readdir(this.folder).catch(ignoreMissing)) ?? [];
    }

    /** Each contender creates its own file before it looks for others, so two can never both succeed. */
    async tryLock(): Promise<(() => Promise<void>) | undefined> {
        const own = `lock-${process.pid}-${randomUUID()}`;
        await mkdir(this.folder, { recursive: true, mode: 0o700 });
        await writeFile(join(this.folder, own), "");

        for (const name of await this.list()) {
            if (name === own || !/^lock-\d+-[0-9a-f-]{36}$/.test(name)) continue;
            if (await this.isHeld(name)) {
                await this.remove(own);
                return undefined;
            }
            await this.remove(name);
        }

        // A failed heartbeat only lets the lock expire.
        const touch = () => utimes(join(this.folder, own), new Date(), new Date()).catch(() => undefined);
        const heartbeat = setInterval(touch, HEARTBEAT_MS).unref();
        return () => {
            clearInterval(heartbeat);
            return this.remove(own);
        };
    }

    private async isHeld(lock: string): Promise<boolean> {
        const owner = Number(lock.split("-")[1]);
        const age = Date.now() - ((await stat(join(this.folder, lock)).catch(ignoreMissing))?.mtimeMs ?? 0);
        // A restarted container has the same process ID.
        if (age > LOCK_EXPIRY_MS || (owner === process.pid && age > process.uptime() * 1000)) return false;

        try {
            return process.kill(owner, 0);
        } catch (error) {
            return (error as NodeJS.ErrnoException).code !== "ESRCH";
        }
    }
}

function ignoreMissing(error: NodeJS.ErrnoException): undefined {
    if (error.code !== "ENOENT") throw error;
}
