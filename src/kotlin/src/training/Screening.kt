package orleansml.device.training

import org.json.JSONObject
import orleansml.device.DeclinedException
import orleansml.device.Example
import orleansml.device.InvalidExampleException
import orleansml.device.WorkGate
import orleansml.device.formats.ints
import orleansml.device.formats.jsonOf
import orleansml.device.formats.stringOrNull
import orleansml.device.formats.strings
import orleansml.device.inputs.Column
import orleansml.device.inputs.ExampleEncoder
import orleansml.device.protocol.Decline

/** Finds the examples that fit a model. It continues from [saved], which is an earlier result of [toJson]. */
internal class Screening(
    private val encoder: ExampleEncoder,
    private val examples: List<Example>,
    saved: JSONObject? = null,
) {
    private val start = saved?.takeIf { it.getInt("rows") == examples.size } ?: jsonOf()
    private var checked = start.optInt("checked")
    private var firstError = start.stringOrNull("firstError")
    private val present = start.strings("present").toMutableSet()

    /** The first fault of each skipped example, such as `missing.age`. */
    private val faults = start.ints("skipped").zip(start.strings("faults")).toMap(LinkedHashMap())

    /** The usable examples with a doubtful value, for each key of the update's metadata. */
    private val flags = start.strings("flags").zip(start.ints("flagCounts")).toMap(LinkedHashMap())

    val skipped: Int
        get() = faults.size

    /** Reads examples until one is usable. Returns why the device must decline, or null. */
    suspend fun findObstacle(): Decline? {
        while (checked == skipped && checked < examples.size) checkNext()
        if (checked > skipped) return null
        if (examples.isEmpty()) return Decline(Decline.Reason.NO_EXAMPLES, "The device has no examples.")

        val lacking = absentColumns().find { !it.isOptional }?.name
        if (lacking != null) {
            return Decline(Decline.Reason.MISSING_COLUMN, "Every example lacks the column '$lacking'.", lacking)
        }
        val column = faults.values.first().substringAfter('.')
        return Decline(Decline.Reason.INVALID_EXAMPLES, "No example is usable. $firstError", column)
    }

    /** Reads the remaining examples, and returns the indices of all usable ones. */
    suspend fun usable(afterEach: () -> Unit = {}): List<Int> {
        findObstacle()?.let { throw DeclinedException(it.message) }
        while (checked < examples.size) {
            checkNext()
            afterEach()
        }
        return examples.indices.filter { it !in faults }
    }

    fun warnings(): List<String> =
        listOfNotNull(firstError?.let { "$skipped of ${examples.size} examples were skipped. $it" }) +
            absentColumns().map { "No example has the optional column '${it.name}', so it counts as missing." }

    /** Returns the counts for an update's metadata. Faults beyond the protocol's limit lose their column. */
    fun counts(): Map<String, Int> {
        val named = faults.values.distinct().take(MAX_COUNTS - 1)
        return faults.values.groupingBy { if (it in named) "skipped.$it" else "skipped.invalid" }.eachCount() + flags
    }

    fun toJson(): JSONObject = jsonOf(
        "rows" to examples.size,
        "checked" to checked,
        "firstError" to firstError,
        "present" to present,
        "skipped" to faults.keys,
        "faults" to faults.values,
        "flags" to flags.keys,
        "flagCounts" to flags.values,
    )

    private fun absentColumns(): List<Column> = encoder.trainingColumns.filter { it.name !in present }

    private suspend fun checkNext() {
        WorkGate.checkOccasionally()
        val example = examples[checked]
        present += absentColumns().map { it.name }.filter(example::containsKey)
        try {
            encoder.flagsOf(encoder.forTraining(example, checked)).forEach(::countFlag)
        } catch (error: InvalidExampleException) {
            faults[checked] = "${if (error.isMissing) "missing" else "invalid"}.${error.column}"
            firstError = firstError ?: error.message
        }
        checked++
    }

    private fun countFlag(key: String) {
        if (key in flags || flags.size < MAX_FLAGS) flags[key] = (flags[key] ?: 0) + 1
    }

    private companion object {
        const val MAX_COUNTS = 16
        const val MAX_FLAGS = 32
    }
}
