namespace OrleansMl.Core.Reports.Explanations;

/// <summary>The response to a <see cref="GradientRequest"/>.</summary>
/// <param name="Rows">One attribution per explained row.</param>
/// <param name="Activations">For each of the request's rows, the activation of each unit of the layer; a channel's is its mean over the image.</param>
public sealed record GradientResult(
    IReadOnlyList<GradientAttribution> Rows,
    IReadOnlyList<float[]> Activations
)
{
    /// <summary>Why the analysis could not run on an ONNX graph; null if it ran.</summary>
    public string? Obstacle { get; init; }
}
