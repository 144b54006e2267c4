package orleansml.device.protocol

internal object ErrorCodes {
    const val UNAUTHORIZED = "unauthorized"
    const val NOT_FOUND = "not_found"
    const val NOT_SELECTED = "not_selected"
    const val CONFLICT = "conflict"
    const val ROUND_CLOSED = "round_closed"

    /** The round continued without the device, which may get another task at once. */
    val outdated = setOf(CONFLICT, ROUND_CLOSED, "plan_outdated")

    /** The only errors that discard a task. */
    val endingTask = outdated +
        setOf(NOT_FOUND, NOT_SELECTED, "invalid_request", "invalid_input", "body_too_large", "update_rejected")
}
