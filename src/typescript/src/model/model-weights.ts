import { concat, hashOf, toJson } from "../encoding/bytes.js";
import type { Safetensors } from "../encoding/safetensors.js";
import type { Manifest, PlanModel } from "../protocol/messages.js";
import type { Tensors } from "./tensors.js";

const PERSONAL = "personal/";

export function clusterPrefix(cluster: number): string {
    return cluster === 0 ? "" : `cluster/${cluster}/`;
}

/** Copies the personal tensors of one state into another, and returns that. */
export function copyPersonal(from: Safetensors, to: Safetensors): Safetensors {
    for (const [name, tensor] of from.tensors) if (name.startsWith(PERSONAL)) to.tensors.set(name, tensor);
    return to;
}

/** A weights file, combined with the state that the device has kept from its last accepted round. */
export class ModelWeights {
    readonly shared: Set<string>;

    constructor(
        private readonly manifest: Manifest,
        model: PlanModel,
        readonly file: Safetensors,
        readonly state: Safetensors,
    ) {
        this.shared = new Set(model.tensors.map((tensor) => tensor.name));
    }

    get cluster(): number | undefined {
        return this.state.metadata.cluster ? Number(this.state.metadata.cluster) : undefined;
    }

    get personalNames(): string[] {
        return [...this.manifest.parameters, ...this.manifest.statistics]
            .filter((name) => !this.shared.has(name))
            .sort();
    }

    /** Versions keep the initial values of personal tensors, so these identify a model across its jobs. */
    async lineageEntry(): Promise<string> {
        const targets = this.manifest.targets.map(({ name, classes }) => [name, classes]);
        const initial = this.personalNames.map((name) => this.file.get(name, "F32").bytes);
        return `lineage-${await hashOf(concat([toJson([targets, this.personalNames]), ...initial]))}`;
    }

    /** Returns a copy of one cluster's weights, named as the graphs' inputs. */
    read(cluster: number): Tensors<Float32Array> {
        const tensors: Tensors<Float32Array> = new Map();
        for (const name of [...this.manifest.parameters, ...this.manifest.statistics]) {
            const isShared = this.shared.has(name);
            const stored = isShared ? clusterPrefix(cluster) + name : name;
            const data =
                !isShared && this.state.has(PERSONAL + name)
                    ? this.state.floats(PERSONAL + name)
                    : this.file.floats(stored);
            tensors.set(name, { type: "float32", dims: this.file.get(stored, "F32").shape, data });
        }
        return tensors;
    }

    saveLocalParts(trained: Tensors<Float32Array>, cluster: number, state: Safetensors): void {
        state.metadata.cluster = `${cluster}`;
        for (const [name, { data }] of trained) {
            if (!this.shared.has(name)) state.set(PERSONAL + name, "F32", data);
        }
    }
}
