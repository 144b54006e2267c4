using OrleansMl.Contracts.Serving;

namespace OrleansMl.Federated.Core.Packaging;

/// <summary>Synthetic values of one column.</summary>
/// <param name="Tensors">The values as a device feeds them.</param>
/// <param name="Encoded">The same values as central training holds them, row by row; unused for the input of a frozen encoder.</param>
public sealed record SampleColumn(IReadOnlyList<InferenceTensor> Tensors, float[] Encoded);
