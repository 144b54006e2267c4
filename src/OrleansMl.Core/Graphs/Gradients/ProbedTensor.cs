using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Graphs.Gradients;

/// <summary>A tensor as a <see cref="GraphProbe"/> saw it.</summary>
/// <param name="Type">The element type.</param>
/// <param name="Shape">The dimensions for the sample batch.</param>
public sealed record ProbedTensor(DataType Type, IReadOnlyList<long> Shape);
