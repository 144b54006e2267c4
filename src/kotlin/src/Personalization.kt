package orleansml.device

/** The result of [Device.personalize]: the mean losses on the examples, of which [skipped] did not fit the model. */
public data class Personalization(val lossBefore: Double, val lossAfter: Double, val skipped: Int) {
    /** Whether the device keeps the new weights. */
    val improved: Boolean
        get() = lossAfter < lossBefore
}
