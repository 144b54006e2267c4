import { disableTelemetry } from "./model/telemetry.js";

export { Device } from "./device.js";
export { ClusterError, DeclinedError, ExampleError, OfflineError } from "./errors.js";
export type { Example, Examples, Prediction, Span, Value } from "./model/examples.js";
export type { DecodedImage } from "./model/images.js";
export type { ProviderStatus } from "./model/provider.js";
export type { OnnxRuntime } from "./model/runtime.js";
export type {
    CallOptions,
    DeviceOptions,
    DeviceStatus,
    Outcome,
    Personalization,
    PersonalizeOptions,
    RunOptions,
} from "./options.js";
export type { DeviceIdentity } from "./secure/identity.js";
export { IndexedDbStore } from "./storage/indexed-db-store.js";
export { MemoryStore, type Store } from "./storage/store.js";

// The app may load a model of its own before it creates a device. Bundlers can drop this call, so Device repeats it.
disableTelemetry();
