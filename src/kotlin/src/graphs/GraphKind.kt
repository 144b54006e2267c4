package orleansml.device.graphs

internal enum class GraphKind {
    TRAINING,
    EVALUATION,
    INFERENCE,

    /** A frozen encoder, whose outputs are inputs of the other graphs. */
    FEATURES;

    override fun toString(): String = name.lowercase()
}
