package orleansml.device.measurements

import org.json.JSONObject
import orleansml.device.Example
import orleansml.device.WorkGate
import orleansml.device.formats.objectOrNull
import orleansml.device.formats.objects
import orleansml.device.formats.strings
import orleansml.device.inputs.RawValue
import orleansml.device.inputs.Vocabulary

/** Computes the sums of a statistics or evaluation round, as a plan's `measure` defines them. */
internal class Measurement(json: JSONObject) {
    private val maxExamples = json.getInt("maxExamples")
    private val squareScale = 0.25 / maxExamples
    private val columns = json.objects("columns")
    private val indicators = json.optInt("indicators")

    val scoring = json.objectOrNull("scoring")?.let(::Scoring)

    /** Returns evenly spaced indices if the device has more examples than it may count. */
    fun choose(examples: Int): List<Int> {
        val count = minOf(examples, maxExamples)
        return List(count) { (it.toLong() * examples / count).toInt() }
    }

    suspend fun countColumns(examples: List<Example>): FloatArray {
        val rows = choose(examples.size).map { index ->
            WorkGate.checkOccasionally()
            examples[index].let { example -> columns.map { example[it.getString("name")] } }
        }
        val sums = withCounts(examples.size, columns.flatMapIndexed { i, column -> count(column, rows.map { it[i] }) })
        for (i in 0 until indicators) sums[sums.size - indicators + i] = if (sums[i] == 0f) 0f else 1f
        return sums
    }

    /** Takes the scores of the job's model, and then those of the compared version if there is one. */
    fun sumScores(examples: Int, models: List<Scoring.Scores>): FloatArray {
        val sums = models.flatMap { model ->
            val total = model.scores.sum()
            val products = listOf(squareScale * total * total, squareScale * total * model.scores.size)
            listOf(total, model.losses.sum(), model.losses.sumOfSquares()) + products + model.outcomes
        }
        val differences = models.zipWithNext { own, other -> own.scores.zip(other.scores, Double::minus) }
        return withCounts(examples, sums + differences.map { it.sumOfSquares() })
    }

    private fun count(column: JSONObject, cells: List<Any?>): List<Number> {
        val present = cells.filterNot(RawValue::isBlank)
        val missing = cells.size - present.size
        if (column.isNull("min")) {
            val known = Vocabulary(column.strings("values"))
            val found = present.mapNotNull { RawValue.toText(it)?.let(known::find) }
            return listOf(missing, present.size - found.size) + countsOf(found, known.values.size)
        }

        val range = ValueRange(column.getDouble("min"), column.getDouble("max"))
        val numbers = present.mapNotNull(RawValue::toNumber).filter { it.isFinite() }
        val faults = listOf(missing, present.size - numbers.size, numbers.count { it !in range })
        return faults + range.moments(numbers) + range.histogram(numbers, column.getInt("bins"))
    }

    private fun withCounts(examples: Int, sums: List<Number>): FloatArray {
        val count = minOf(examples, maxExamples)
        val start = listOf<Number>(count, if (examples > count) 1 else 0, squareScale * count * count)
        return (start + sums).map { it.toFloat() }.toFloatArray()
    }
}
