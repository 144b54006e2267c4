namespace OrleansMl.Core.Reports.Explanations;

/// <summary>The integrated gradients of one row.</summary>
/// <param name="Score">The explained score of the row.</param>
/// <param name="Baseline">The explained score of the baseline.</param>
/// <param name="Inputs">The sum over each input's elements, in the order of the model's inputs.</param>
/// <param name="Pixels">The first image input's value per pixel, summed over the channels; empty if it was not requested.</param>
/// <param name="Saliency">That image's absolute gradient per pixel, the largest over the channels; empty if it was not requested.</param>
public sealed record GradientAttribution(
    double Score,
    double Baseline,
    double[] Inputs,
    double[] Pixels,
    double[] Saliency
)
{
    /// <summary>For each column of token IDs, the sum over each token's embedding; empty if it was not requested.</summary>
    public IReadOnlyDictionary<string, double[]> Tokens { get; init; } =
        new Dictionary<string, double[]>();
}
