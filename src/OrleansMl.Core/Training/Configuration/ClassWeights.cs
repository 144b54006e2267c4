namespace OrleansMl.Core.Training.Configuration;

/// <summary>The class weights in an output's loss.</summary>
public sealed record ClassWeights
{
    /// <summary>Where the weights come from.</summary>
    public ClassWeighting Weighting { get; init; }

    /// <summary><see cref="ClassWeighting.Given"/>: label to weight, 0 or more; 1 for labels left out.</summary>
    public IReadOnlyDictionary<string, double> Given { get; init; } =
        new Dictionary<string, double>();

    /// <summary>Returns the weighting's configuration keyword.</summary>
    public override string ToString() => $"{Weighting}".ToLowerInvariant();
}
