package orleansml.device.formats

private const val WIRE_TYPE_BITS = 3
private const val LENGTH_DELIMITED = 2
private const val VARINT_BASE = 128

/** Writes a message from field numbers and values: non-negative integers, strings, messages, or several of them. */
internal fun protobuf(vararg fields: Pair<Int, Any>): ByteArray =
    concatenate(fields.map { (number, value) -> field(number shl WIRE_TYPE_BITS, value) })

private fun field(tag: Int, value: Any?): ByteArray =
    when (value) {
        is Int -> varint(tag) + varint(value)
        is ByteArray -> varint(tag or LENGTH_DELIMITED) + varint(value.size) + value
        is Iterable<*> -> concatenate(value.map { field(tag, it) })
        else -> field(tag, "$value".encodeToByteArray())
    }

private fun varint(value: Int): ByteArray =
    when {
        value < VARINT_BASE -> byteArrayOf(value.toByte())
        else -> byteArrayOf((value or VARINT_BASE).toByte()) + varint(value / VARINT_BASE)
    }
