import type { Store } from "./store.js";

const ENTRIES = "entries";

/** Keeps a device's state in an IndexedDB database. Tabs that open the same database take turns as one device. */
export class IndexedDbStore implements Store {
    constructor(private readonly database = "orleansml-device") {}

    read(name: string): Promise<Uint8Array | undefined> {
        return this.transact("readonly", (entries) => entries.get(name));
    }

    async write(name: string, content: Uint8Array): Promise<void> {
        // IndexedDB would store the entire buffer behind a view.
        await this.transact("readwrite", (entries) => entries.put(new Uint8Array(content), name));
    }

    remove(name: string): Promise<void> {
        return this.transact("readwrite", (entries) => entries.delete(name));
    }

    async list(): Promise<string[]> {
        return (await this.transact("readonly", (entries) => entries.getAllKeys())).map(String);
    }

    async tryLock(): Promise<(() => Promise<void>) | undefined> {
        if (!globalThis.navigator?.locks) {
            throw new Error("IndexedDbStore needs a page that is served over HTTPS or from localhost.");
        }

        return new Promise((resolve, reject) => {
            const released = navigator.locks
                .request(`orleansml/${this.database}`, { ifAvailable: true }, (lock) => {
                    if (!lock) return resolve(undefined);
                    return new Promise<void>((release) =>
                        resolve(async () => {
                            release();
                            await released;
                        }),
                    );
                })
                .catch(reject);
        });
    }

    /** Connects for each transaction, because browsers close the connections of suspended pages. */
    private async transact<T>(
        mode: IDBTransactionMode,
        action: (entries: IDBObjectStore) => IDBRequest<T>,
    ): Promise<T> {
        const connection = await new Promise<IDBDatabase>((resolve, reject) => {
            const request = indexedDB.open(this.database, 1);
            request.onupgradeneeded = () => request.result.createObjectStore(ENTRIES);
            request.onsuccess = () => resolve(request.result);
            request.onerror = () => reject(request.error);
        });

        return new Promise<T>((resolve, reject) => {
            const transaction = connection.transaction(ENTRIES, mode, { durability: "strict" });
            const request = action(transaction.objectStore(ENTRIES));
            transaction.oncomplete = () => resolve(request.result);
            transaction.onabort = () => reject(transaction.error);
        }).finally(() => connection.close());
    }
}
