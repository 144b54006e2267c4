import type { Tensors } from "./tensors.js";

const CAPACITY_BYTES = 32 << 20;
const TENSOR_OVERHEAD_BYTES = 300;

/** Keeps rows until it is full. Evicting would not help, because every epoch reads all rows. */
export class RowCache<Key> {
    private readonly rows = new Map<Key, Tensors>();
    private bytes = 0;

    get(key: Key): Tensors | undefined {
        return this.rows.get(key);
    }

    add(key: Key, row: Tensors): void {
        if (this.bytes >= CAPACITY_BYTES) return;

        this.rows.set(key, row);
        for (const { data } of row.values()) {
            this.bytes +=
                TENSOR_OVERHEAD_BYTES + (ArrayBuffer.isView(data) ? data.byteLength : 2 * String(data).length);
        }
    }
}
