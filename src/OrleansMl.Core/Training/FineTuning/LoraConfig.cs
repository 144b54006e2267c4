using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>Low-rank adaptation (Hu et al. 2021, arXiv 2106.09685).</summary>
public sealed record LoraConfig
{
    /// <summary>The rank of each adapter.</summary>
    [Key("The rank of each adapter.")]
    [Range(1, 256)]
    public int Rank { get; init; } = 8;

    /// <summary>The numerator of the adapters' scale; null: twice the rank.</summary>
    [Key("An adapter's output is multiplied by alpha / rank.", Unset = "twice the rank")]
    [Range(0, 10_000, Above = true)]
    public double? Alpha { get; init; }

    /// <summary>The modules that get adapters; none: all matrix products.</summary>
    [Key(
        "The modules that get adapters, by any part of their path, such as query or layer.5.attention.",
        Unset = "all matrix products except the final layer"
    )]
    [Count(1, 100)]
    [Text("a module name", 1_000)]
    public IReadOnlyList<string> Targets { get; init; } = [];
}
