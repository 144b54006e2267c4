package orleansml.device

/**
 * A model's outputs for one example.
 *
 * @property outputs The served model's outputs by name: a number, a boolean, a string, or nested lists of them.
 * @property classes The classes of each target column, in the order of its probabilities.
 */
public data class Prediction(val outputs: Map<String, Any>, val classes: Map<String, List<String>>) {
    /** Returns an output that is one number, such as a probability. */
    public fun number(output: String): Double = cast<Number>(output, this[output]).toDouble()

    /** Returns an output that is a list of numbers, such as the probabilities of the [classes]. */
    public fun numbers(output: String): List<Double> =
        cast<List<*>>(output, this[output]).map { cast<Number>(output, it).toDouble() }

    /** Returns an output that is one string, such as a class. */
    public fun string(output: String): String = cast(output, this[output])

    /** Returns an output of any type. */
    public operator fun get(output: String): Any =
        requireNotNull(outputs[output]) { "Expected one of the outputs ${outputs.keys}, got '$output'." }

    private inline fun <reified T : Any> cast(output: String, value: Any?): T =
        requireNotNull(value as? T) { "Output '$output': expected a ${T::class.simpleName}, got $value." }
}
