package orleansml.device.test

import org.json.JSONArray
import org.json.JSONObject
import orleansml.device.Example
import orleansml.device.formats.fieldNames
import orleansml.device.formats.objects
import orleansml.device.inputs.RawArray

fun JSONObject.examples(name: String): List<Example> = objects(name).map { it.toExample() }

/** Returns the numbers of an array, however deeply they are nested. */
fun JSONObject.numbers(name: String): List<Double> =
    RawArray.of(plain(get(name))).items.map { (it as Number).toDouble() }

fun JSONObject.floats(name: String): FloatArray = numbers(name).map { it.toFloat() }.toFloatArray()

fun JSONObject.hex(name: String): ByteArray = fromHex(getString(name))

fun fromHex(text: String): ByteArray = text.chunked(2).map { it.toInt(16).toByte() }.toByteArray()

private fun JSONObject.toExample(): Example = fieldNames().associateWith { plain(get(it)) }

private fun plain(value: Any?): Any? =
    when (value) {
        is JSONArray -> List(value.length()) { plain(value.get(it)) }
        is JSONObject -> value.toExample()
        else -> value.takeIf { it !== JSONObject.NULL }
    }
