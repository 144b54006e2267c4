namespace OrleansMl.Core.Inference;

/// <summary>The engine that computes a loaded model's predictions.</summary>
/// <param name="Name"><see cref="Vectorized"/> or <see cref="OnnxRuntime"/>.</param>
/// <param name="Fallback">Why the vectorized evaluator is not used; null if it is, or if it was not tried.</param>
/// <param name="Bytes">The evaluator's memory, which the model needs in addition to ONNX Runtime's.</param>
public sealed record SessionEngine(string Name, string? Fallback = null, long Bytes = 0)
{
    public const string Vectorized = "vectorized";
    public const string OnnxRuntime = "onnxruntime";
}
