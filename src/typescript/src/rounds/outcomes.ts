import type { Outcome } from "../options.js";
import { jittered } from "../scheduling.js";

const RETRY_SECONDS = 30;

export function notAccepted(reason: string, retryAfter?: number): Outcome {
    return { accepted: false, reason, retryAfter: retryAfter ?? jittered(RETRY_SECONDS), ended: false };
}

export function ended(reason: string): Outcome {
    return { accepted: false, reason, retryAfter: 0, ended: true };
}
