using OrleansMl.Core.Training.Architectures.Numbers;

namespace OrleansMl.Federated.Core.Rounds.SecondOrder;

/// <summary>Neighboring features of an additive model that come from one input.</summary>
/// <param name="First">The index of the first feature.</param>
/// <param name="Count">The number of features.</param>
public sealed record FeatureBlock(int First, int Count)
{
    /// <summary>A number's ramps, or a flag as a single ramp; null for the other inputs.</summary>
    public Ramps? Ramps { get; init; }

    /// <summary>Whether the block is a number, as opposed to a flag.</summary>
    public bool IsNumber { get; init; }

    /// <summary>Whether the block is a category, of which a row has exactly one.</summary>
    public bool IsOneHot { get; init; }

    /// <summary>Whether a row can have many of the features, as of a text's words.</summary>
    public bool IsBag => Ramps is null && !IsOneHot;

    /// <summary>Returns the weights of the ramps in the number's rank, which lies between 0 and 1 and is nearly linear among the common values.</summary>
    public double[] RankWeights()
    {
        var capped = Array.ConvertAll(Ramps!.Widths(), width => Math.Min(width, 1.0));
        var total = capped.Sum();
        return Array.ConvertAll(capped, width => width / total);
    }
}
