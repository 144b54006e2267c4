package orleansml.device.formats

internal typealias Weights = Map<String, FloatTensor>

internal class FloatTensor(val values: FloatArray, val shape: Shape = listOf(values.size)) {
    fun copy(): FloatTensor = FloatTensor(values.copyOf(), shape)

    fun pack(): PackedTensor = PackedTensor.ofFloats(values, shape)
}

internal fun FloatArray.addScaled(addend: FloatArray, factor: Float) {
    for (i in indices) this[i] += addend[i] * factor
}

internal fun FloatArray.plusScaled(addend: FloatArray?, factor: Float): FloatArray =
    if (addend == null) this else copyOf().apply { addScaled(addend, factor) }
