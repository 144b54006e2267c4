package orleansml.device.formats

import org.json.JSONArray
import org.json.JSONObject

// Android's org.json and the JVM's disagree about nulls and defaults, so optional fields are read only through these.

internal fun JSONObject.stringOrNull(name: String): String? = if (isNull(name)) null else getString(name)

internal fun JSONObject.intOrNull(name: String): Int? = if (isNull(name)) null else getInt(name)

internal fun JSONObject.longOrNull(name: String): Long? = if (isNull(name)) null else getLong(name)

internal fun JSONObject.doubleOrNull(name: String): Double? = if (isNull(name)) null else getDouble(name)

internal fun JSONObject.objectOrNull(name: String): JSONObject? = if (isNull(name)) null else getJSONObject(name)

internal fun JSONObject.objects(name: String): List<JSONObject> = items(name, JSONArray::getJSONObject)

internal fun JSONObject.ints(name: String): List<Int> = items(name, JSONArray::getInt)

internal fun JSONObject.strings(name: String): List<String> = items(name) { if (isNull(it)) "" else getString(it) }

internal fun JSONObject.fieldNames(): List<String> = keys().asSequence().map { "$it" }.toList()

internal fun JSONObject.stringMap(name: String): Map<String, String> =
    objectOrNull(name)?.let { it.fieldNames().associateWith(it::getString) }.orEmpty()

internal fun JSONObject.toUtf8(): ByteArray = toString().encodeToByteArray()

internal fun parseJson(bytes: ByteArray): JSONObject = JSONObject(bytes.decodeToString())

/** Builds an object without the fields that are null. */
internal fun jsonOf(vararg fields: Pair<String, Any?>): JSONObject = wrap(fields.toMap()) as JSONObject

private fun wrap(value: Any?): Any? =
    when (value) {
        is Map<*, *> -> JSONObject().apply { for ((name, item) in value) putOpt("$name", wrap(item)) }
        is Iterable<*> -> JSONArray().apply { for (item in value) put(wrap(item)) }
        else -> value
    }

private fun <T> JSONObject.items(name: String, read: JSONArray.(Int) -> T): List<T> =
    if (isNull(name)) emptyList() else getJSONArray(name).let { array -> List(array.length()) { array.read(it) } }
