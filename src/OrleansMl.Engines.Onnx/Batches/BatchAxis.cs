using System.Runtime.InteropServices;

namespace OrleansMl.Engines.Onnx.Batches;

/// <summary>The place of the batch in a tensor. An axis may hold it together with other dimensions, as in batch × heads.</summary>
/// <param name="Axis">The axis.</param>
/// <param name="Inner">The product of the dimensions that follow the batch on this axis; 1 if it has the axis to itself.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct BatchAxis(int Axis, long Inner)
{
    /// <summary>Returns the place after a reshape; null if the reshape splits the batch.</summary>
    public BatchAxis? AfterReshape(long[] from, long[] to, long batchSize)
    {
        // A reshape keeps the distance between the elements of two neighboring rows.
        var stride = Inner * Product(from[(Axis + 1)..]);
        List<BatchAxis> places = [];
        for (var axis = 0; axis < to.Length; axis++)
        {
            var step = Product(to[(axis + 1)..]);
            if (step > 0 && stride % step == 0 && to[axis] % (stride / step * batchSize) == 0)
                places.Add(new BatchAxis(axis, stride / step));
        }
        if (places.Count == 0)
            return null;

        // A batch of one fits on either side of a boundary. It is most likely an axis of its own.
        var own = places.FindAll(place => to[place.Axis] == batchSize);
        if (own.Count > 0)
            return own.Contains(this) ? this : own[0];

        // Otherwise it joins the attention heads that follow it, but not the features on the last axis.
        return places[^1].Axis == to.Length - 1 ? places[0] : places[^1];
    }

    /// <summary>Returns the number of elements of a shape.</summary>
    public static long Product(IEnumerable<long> shape) =>
        shape.Aggregate(1L, (product, size) => product * size);
}
