import { bufferOf } from "../encoding/bytes.js";
import { Safetensors } from "../encoding/safetensors.js";
import { ClusterError, DeclinedError } from "../errors.js";
import type { DeviceOptions, Outcome } from "../options.js";
import type { Connection } from "../protocol/connection.js";
import type { SecureSettings } from "../protocol/messages.js";
import { randomBytes } from "../random.js";
import { ensure } from "../secure/packets.js";
import { type Mask, Ring } from "../secure/ring.js";
import { SecureClient } from "../secure/secure-client.js";
import type { PendingRound } from "./pending-round.js";

/** Sends a trained round's update, starting where an earlier attempt stopped. */
export class Delivery {
    constructor(
        private readonly round: PendingRound,
        private readonly connection: Connection,
        private readonly options: DeviceOptions,
    ) {}

    /** Returns once the update has been accepted. The round stays in the store unless its result is final. */
    async run(): Promise<Outcome> {
        const { secure } = this.round.info.task.plan;
        try {
            await (secure ? this.aggregateSecurely(secure) : this.upload(this.round.update));
        } catch (error) {
            if (error instanceof DeclinedError || (error instanceof ClusterError && error.status !== 401)) {
                await this.round.discard();
            }
            throw error;
        }
        await this.round.discard();

        const { job, task, skipped = 0, warnings = [] } = this.round.info;
        return { accepted: true, round: task.round, retryAfter: 0, ended: false, job, skipped, warnings };
    }

    private async upload(update: Uint8Array): Promise<void> {
        await this.connection.upload(this.round.info.task, update);
        await this.round.commit();
    }

    private async aggregateSecurely(settings: SecureSettings): Promise<void> {
        const { group } = this.round.info.task;
        const device = this.round.info.task.device ?? (await this.connection.enrol()).device;
        const isActive = settings.mode === "active";
        const identity = isActive ? await this.options.identity?.(device) : undefined;
        ensure(group, "the cluster assigned it to no group");
        ensure(identity || !isActive, "the mode 'active' needs the option 'identity'");
        const client = new SecureClient(
            group,
            device,
            await this.round.once("root", async () => randomBytes(32)),
            identity,
        );

        await this.send("keys", client.keys(), "shares");
        await this.send("shares", client.shares(await this.receive("shares")), "update");

        // Two different updates under the same masks would reveal their difference, and the noise is random.
        const masks = client.masks(await this.receive("update"));
        const masked = await this.round.once("masked", () => this.mask(settings, masks));
        await this.round.once("accepted", () => this.upload(masked).then(() => new Uint8Array()));

        try {
            if (isActive) {
                await this.send("consistency", client.consistency(await this.receive("consistency")), "unmask");
            }
            await this.send("unmask", client.unmask(await this.receive("unmask")));
        } catch (error) {
            // Enough other devices have already helped to unmask the sum.
            if (!(error instanceof ClusterError && error.code === "round_closed")) throw error;
        }
    }

    /** Never asks twice, so the cluster cannot obtain replies to two different responses. */
    private async receive(step: string): Promise<Safetensors> {
        const fetchValid = async () =>
            Safetensors.parse(await this.connection.awaitStep(this.round.info.task, step)).toBytes();
        return Safetensors.parse(await this.round.once(`response/${step}`, fetchValid));
    }

    private async send(step: string, message: Safetensors, nextStep?: string): Promise<void> {
        if (nextStep && this.round.has(`response/${nextStep}`)) return;
        await this.connection.sendStep(this.round.info.task, step, message.toBytes());
    }

    private async mask(settings: SecureSettings, masks: Mask[]): Promise<Uint8Array> {
        const { task, examples } = this.round.info;
        const { privacy, work } = task.plan;
        const values = new Float32Array(bufferOf(this.round.update));

        const weight = privacy ? 1 : Math.min(examples, work?.maxExamples ?? 1);
        if (!privacy && weight < examples) {
            console.warn(`@orleansml/device: ${examples} examples count as the job's work.max_examples, ${weight}.`);
        }

        const ring = new Ring(settings, values.length + 1, this.connection.checkpoint);
        await ring.fill(values, weight, privacy);
        for (const mask of masks) await ring.add(mask);
        return new Safetensors().set("ring", `I${settings.ringBits}`, ring.words, [ring.length]).toBytes();
    }
}
