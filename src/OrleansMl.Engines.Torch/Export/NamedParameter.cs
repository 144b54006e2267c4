namespace OrleansMl.Engines.Torch.Export;

/// <summary>A trained parameter or buffer.</summary>
/// <param name="Name">The name, following <see cref="Core.Training.Architectures.ParameterNames"/>.</param>
/// <param name="Values">The elements in row-major order.</param>
internal sealed record NamedParameter(
    string Name,
    IReadOnlyList<long> Shape,
    ReadOnlyMemory<float> Values
);
