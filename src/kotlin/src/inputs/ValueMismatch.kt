package orleansml.device.inputs

/** A value does not fit its column. The encoder adds the example, the column and the value to the message. */
internal class ValueMismatch(expected: String) : Exception("expected $expected")
