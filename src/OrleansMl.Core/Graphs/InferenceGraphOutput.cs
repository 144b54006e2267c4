namespace OrleansMl.Core.Graphs;

/// <summary>An output of an <see cref="InferenceGraph"/>.</summary>
/// <param name="Name">The output's name.</param>
/// <param name="Tensor">The tensor that the device computes for it.</param>
/// <param name="Labels">The UTF-8 strings that the tensor indexes; null if the tensor is the output itself.</param>
public sealed record InferenceGraphOutput(
    string Name,
    string Tensor,
    IReadOnlyList<byte[]>? Labels
);
