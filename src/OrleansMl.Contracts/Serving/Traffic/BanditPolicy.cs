using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>
/// The settings of a multi-armed bandit that routes requests among model versions by Thompson sampling. For each request, the bandit
/// draws a mean outcome from each version's posterior. The version with the highest draw serves the request. Binary outcomes have a
/// Beta prior, and numeric outcomes have a normal-inverse-gamma prior.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.BanditPolicy")]
public sealed record BanditPolicy
{
    /// <summary>The model versions that compete for traffic, each given as a version number, an alias or <c>latest</c>.</summary>
    /// <value>2 to 32.</value>
    [Id(0)]
    public required IReadOnlyList<string> Versions { get; init; }

    /// <summary>
    /// The minimum fraction of requests that each version receives, regardless of its outcomes. The minimum share lets a version
    /// regain traffic if its early outcomes were unlucky or it has since improved.
    /// </summary>
    /// <value>The default is 0.01. Must be from 0 to 1/n, where n is the number of versions.</value>
    [Id(1)]
    public double MinShare { get; init; } = 0.01;

    /// <summary>The number of successes assumed before any outcome is reported (α of the Beta prior). Applies to binary outcomes.</summary>
    /// <value>The default is 1. Must be above 0.</value>
    [Id(2)]
    [Range(0, 1e9, Above = true)]
    public double PriorSuccesses { get; init; } = 1;

    /// <summary>The number of failures assumed before any outcome is reported (β of the Beta prior). Applies to binary outcomes.</summary>
    /// <value>The default is 1. Must be above 0.</value>
    [Id(3)]
    [Range(0, 1e9, Above = true)]
    public double PriorFailures { get; init; } = 1;

    /// <summary>For numeric outcomes, the prior mean.</summary>
    /// <value>The default is 0.</value>
    [Id(4)]
    [Range(-1e150, 1e150)]
    public double PriorMean { get; init; }

    /// <summary>For numeric outcomes, the prior standard deviation.</summary>
    /// <value>The default is 1. Must be above 0.</value>
    [Id(5)]
    [Range(0, 1e150, Above = true)]
    public double PriorDeviation { get; init; } = 1;

    /// <summary>
    /// For numeric outcomes, how much weight the prior has. With 10, the prior counts as much as 10 observed outcomes.
    /// </summary>
    /// <value>The default is 1. Must be above 0.</value>
    [Id(6)]
    [Range(0, 1e9, Above = true)]
    public double PriorWeight { get; init; } = 1;
}
