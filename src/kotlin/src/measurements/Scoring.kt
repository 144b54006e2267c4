package orleansml.device.measurements

import kotlin.math.abs
import kotlin.math.ln
import kotlin.math.sqrt
import kotlin.math.withSign
import org.json.JSONObject
import orleansml.device.DeclinedException
import orleansml.device.formats.doubleOrNull
import orleansml.device.formats.objectOrNull
import orleansml.device.formats.strings
import orleansml.device.storage.FileRef

/** Compares a model's [output] with the targets of held-out examples. */
internal class Scoring(json: JSONObject) {
    private val classes = json.strings("classes").size
    private val range = ValueRange(json.doubleOrNull("min") ?: 0.0, json.getDouble("max"))
    private val threshold = json.optDouble("threshold")
    private val bins = json.optInt("bins")

    val output: String = json.getString("output")
    val compared = json.objectOrNull("compared")?.let(::FileRef)

    /** The score and the loss of each example, and the sums that describe the outcomes. */
    class Scores(val scores: List<Double>, val losses: List<Double>, val outcomes: List<Number>)

    fun score(targets: List<Double>, outputs: List<List<Double>>): Scores {
        if (outputs.any { row -> row.any { !it.isFinite() } }) {
            throw DeclinedException("The model's predictions are infinite or NaN, so it cannot be evaluated.")
        }
        return if (classes > 0) scoreClasses(targets.map { it.toInt() }, outputs) else scoreNumbers(targets, outputs)
    }

    private fun scoreClasses(labels: List<Int>, outputs: List<List<Double>>): Scores {
        val rows = labels.zip(outputs.map { if (it.size == 1) listOf(1 - it[0], it[0]) else it })
        val confusion = countsOf(rows.map { (label, row) -> label * classes + predict(row) }, classes * classes)
        return Scores(
            scores = rows.map { (label, row) -> if (predict(row) == label) 1.0 else 0.0 },
            losses = rows.map { (label, row) -> (-ln(row[label]) / range.max).coerceIn(0.0, 1.0) },
            outcomes = if (classes == 2) confusion + logitHistogram(rows, 0) + logitHistogram(rows, 1) else confusion,
        )
    }

    private fun predict(probabilities: List<Double>): Int =
        when {
            classes != 2 -> probabilities.indices.maxBy(probabilities::get)
            probabilities[1] > threshold -> 1
            else -> 0
        }

    private fun logitHistogram(rows: List<Pair<Int, List<Double>>>, label: Int): List<Int> {
        val logits = rows.filter { it.first == label }.map { (_, row) -> ln(row[1]) - ln(row[0]) }
        return ValueRange(-1.0, 1.0).histogram(logits.map { sqrt(minOf(1.0, abs(it) / MAX_LOGIT)).withSign(it) }, bins)
    }

    private fun scoreNumbers(targets: List<Double>, outputs: List<List<Double>>): Scores {
        val errors = targets.zip(outputs) { target, row -> abs(row[0] - target) / range.width }
        val scores = errors.map { minOf(1.0, it) }
        val outside = targets.indices.count { targets[it] !in range || errors[it] > 1 }
        return Scores(scores, scores.map { it * it }, listOf(outside) + range.moments(targets))
    }

    private companion object {
        const val MAX_LOGIT = 16
    }
}
