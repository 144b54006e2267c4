package orleansml.device.formats

/** A tensor's element type. The names are those of safetensors, and [datatype] is the name in a manifest. */
internal enum class ElementType(val datatype: String, val width: Int, val range: LongRange? = null) {
    F16("FP16", 2),
    F32("FP32", 4),
    F64("FP64", 8),
    BOOL("BOOL", 1, 0L..1L),
    U8("UINT8", 1, 0L..UByte.MAX_VALUE.toLong()),
    I8("INT8", 1, Byte.MIN_VALUE..Byte.MAX_VALUE.toLong()),
    I16("INT16", 2, Short.MIN_VALUE..Short.MAX_VALUE.toLong()),
    I32("INT32", 4, Int.MIN_VALUE..Int.MAX_VALUE.toLong()),
    I64("INT64", 8, Long.MIN_VALUE..Long.MAX_VALUE),
    STRING("BYTES", 0),
}
