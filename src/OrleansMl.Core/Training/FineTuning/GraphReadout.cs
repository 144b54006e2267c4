namespace OrleansMl.Core.Training.FineTuning;

/// <summary>How a tensor of an imported graph becomes rows × <paramref name="Width"/> FP32 values.</summary>
/// <param name="Tensor">The tensor's name.</param>
/// <param name="Pooling">How its positions are reduced.</param>
/// <param name="Width">The number of values per row.</param>
public sealed record GraphReadout(string Tensor, GraphPooling Pooling, int Width)
{
    /// <summary>Whether the features are the tensor's second dimension, as after a convolution, instead of its last.</summary>
    public bool IsChannelsFirst { get; init; }

    /// <summary>The graph input that marks the positions which count in the mean; null: all do.</summary>
    public string? Mask { get; init; }

    /// <summary>
    /// For two classes, the graph may have one score where the head needs two, or the reverse. The scores are then multiplied by a matrix
    /// with <see cref="Width"/> columns and the two elements −sign and sign, scaled to keep the log-odds. 0: no conversion.
    /// </summary>
    public int LogOddsSign { get; init; }
}
