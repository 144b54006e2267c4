namespace OrleansMl.Engines.Onnx.Evaluator;

/// <summary>A learned step, from features to scores. Thread-safe.</summary>
/// <remarks>
/// The evaluator's hot methods skip the JIT's tiers, because the calls that are timed at load decide which requests run inline.
/// </remarks>
internal abstract class Layer
{
    public abstract long Bytes { get; }

    /// <summary>Computes the scores of one row. Returns false to leave the call to ONNX Runtime.</summary>
    /// <param name="inputs">The positions of the layer's inputs in <paramref name="row"/>.</param>
    public abstract bool Run(ReadOnlySpan<double> row, int[] inputs, Span<double> scores);
}
