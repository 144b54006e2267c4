package orleansml.device.inputs

import org.json.JSONObject
import orleansml.device.Example
import orleansml.device.InvalidExampleException
import orleansml.device.formats.PackedTensor
import orleansml.device.formats.objects

/** An example's tensors, by the name of their graph input. */
internal typealias EncodedRow = Map<String, PackedTensor>

/** Turns an app's examples into the tensors that a manifest's graphs take. */
internal class ExampleEncoder(manifest: JSONObject) {
    private val inputs = manifest.objects("inputs").map(Column::ofInput)
    private val predictionColumns = inputs.filterNot { it.isLossOnly }
    private val padded = inputs.filterIsInstance<TensorColumn>().filter { it.padValue != null }
    private val flags = (manifest.objects("inputs") + manifest.objects("targets")).map(::ColumnFlags)

    val targets = manifest.objects("targets").map(Column::ofTarget)
    val trainingColumns = inputs + targets
    val requiredInputs = predictionColumns.filterNot { it.isOptional }.map { it.name }.toSet()
    val classes = targets.filterIsInstance<ClassColumn>().associate { it.name to it.classes.values }

    fun forPrediction(example: Example, index: Int): EncodedRow =
        predictionColumns.associate { it.tensor to encode(it, example, index) }

    fun forTraining(example: Example, index: Int): EncodedRow {
        val row = trainingColumns.associate { it.tensor to encode(it, example, index) }
        if (padded.isNotEmpty()) checkDimensions(row, index)
        return row
    }

    /** Returns the keys of the update's metadata under which a training example counts. */
    fun flagsOf(row: EncodedRow): Set<String> = flags.mapNotNull { it.find(row) }.toSet()

    /** Extends the tensors that have a pad value to the batch's longest example. */
    fun pad(batch: List<EncodedRow>): List<EncodedRow> =
        padded.fold(batch) { rows, column ->
            val longest = rows.map { it.getValue(column.tensor).shape }.reduce { a, b -> a.zip(b, ::maxOf) }
            rows.map { it + (column.tensor to column.pad(it.getValue(column.tensor), longest)) }
        }

    private fun encode(column: Column, example: Example, index: Int): PackedTensor =
        try {
            column.encode(example)
        } catch (mismatch: ValueMismatch) {
            val name = column.name
            val message = when (name) {
                !in example -> "Example $index lacks the column '$name'."
                else -> "Example $index, column '$name': ${mismatch.message}, got ${RawValue.describe(example[name])}."
            }
            throw InvalidExampleException(message, name, isMissing = RawValue.isBlank(example[name]))
        }

    private fun checkDimensions(row: EncodedRow, index: Int) {
        val lengths = mutableMapOf<String, Int>()
        for (column in padded) {
            for ((dimension, length) in column.dimensions.zip(row.getValue(column.tensor).shape)) {
                val expected = lengths.getOrPut(dimension) { length }
                if (dimension.isEmpty() || length == expected) continue
                throw InvalidExampleException(
                    "Example $index, column '${column.name}': expected the shared length $expected, got $length.",
                    column.name,
                )
            }
        }
    }
}
