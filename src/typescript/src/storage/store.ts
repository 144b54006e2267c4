/** A device's private storage. Names consist of lower-case letters, digits and hyphens. */
export interface Store {
    /** Returns undefined if there is no such entry. */
    read(name: string): Promise<Uint8Array | undefined>;
    /** Must be atomic: after a crash, the entry has either its old or its new content. */
    write(name: string, content: Uint8Array): Promise<void>;
    /** Does nothing if there is no such entry. */
    remove(name: string): Promise<void>;
    list(): Promise<string[]>;
    /** For stores that several processes can open. Returns a function that releases the lock, or undefined if it is held. */
    tryLock?(): Promise<(() => Promise<void>) | undefined>;
}

/** A store for tests. With it, each start of the app is a new device. */
export class MemoryStore implements Store {
    private readonly entries = new Map<string, Uint8Array>();

    async read(name: string): Promise<Uint8Array | undefined> {
        return this.entries.get(name);
    }

    async write(name: string, content: Uint8Array): Promise<void> {
        this.entries.set(name, new Uint8Array(content));
    }

    async remove(name: string): Promise<void> {
        this.entries.delete(name);
    }

    async list(): Promise<string[]> {
        return [...this.entries.keys()];
    }
}
