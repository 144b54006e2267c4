package orleansml.device.updates

import java.nio.FloatBuffer
import orleansml.device.formats.FloatTensor
import orleansml.device.formats.Shape
import orleansml.device.formats.Weights
import orleansml.device.formats.elementCount

/** The order of the shared tensors in the flat model. */
internal class Layout(private val shapes: Map<String, Shape>) {
    val size = shapes.values.sumOf { it.elementCount() }

    /** Joins the tensors into one vector, with zeros for those that are absent. */
    fun join(tensors: Weights, prefix: String = ""): FloatArray {
        val flat = FloatBuffer.allocate(size)
        for ((name, shape) in shapes) flat.put(tensors[prefix + name]?.values ?: FloatArray(shape.elementCount()))
        return flat.array()
    }

    fun split(values: FloatArray): Weights {
        val flat = FloatBuffer.wrap(values)
        return shapes.mapValues { (_, shape) -> FloatTensor(FloatArray(shape.elementCount()).also(flat::get), shape) }
    }
}
