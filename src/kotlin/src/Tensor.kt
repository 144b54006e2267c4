package orleansml.device

import orleansml.device.formats.elementCount

/** A multidimensional value of an example's column, in row-major order. The array is not copied. */
public class Tensor private constructor(internal val values: Any, size: Int, public val shape: List<Int>) {
    public constructor(values: FloatArray, vararg shape: Int) : this(values, values.size, shape.asList())

    public constructor(values: DoubleArray, vararg shape: Int) : this(values, values.size, shape.asList())

    public constructor(values: IntArray, vararg shape: Int) : this(values, values.size, shape.asList())

    public constructor(values: LongArray, vararg shape: Int) : this(values, values.size, shape.asList())

    init {
        require(shape.all { it >= 0 } && shape.elementCount() == size) {
            "Expected as many values as the shape $shape has, got $size."
        }
    }

    override fun toString(): String = "a tensor of the shape $shape"
}
