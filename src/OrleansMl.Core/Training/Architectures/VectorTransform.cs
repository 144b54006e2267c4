using OrleansMl.Core.Training.Pretrained;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>FP32 N×L → float N×L: (x − Shift) / Scale, element-wise.</summary>
/// <param name="Length">L.</param>
/// <param name="Shift">L values.</param>
/// <param name="Scale">L values above 0.</param>
public sealed record VectorTransform(
    int Length,
    IReadOnlyList<float> Shift,
    IReadOnlyList<float> Scale
) : InputTransform
{
    /// <summary>The encoder that computes the vector; null if the column holds vectors.</summary>
    public FrozenEncoder? Encoder { get; init; }
}
