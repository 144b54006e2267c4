using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Kinds;

/// <summary>One of the models whose answers are averaged; inputs and outputs are the same for all.</summary>
public sealed record MemberConfig
{
    /// <summary>The most.</summary>
    public const int Most = 32;

    /// <summary>How much its answers count.</summary>
    [Key("The member's weight in the ensemble's average.")]
    [Range(0, 1_000_000, Above = true)]
    public double Weight { get; init; } = 1;

    /// <summary>Network or Trees.</summary>
    [Key("The member's model type.")]
    [Words("network", "trees")]
    public ModelKind ModelType { get; init; }

    /// <summary>As in the configuration itself.</summary>
    [Key("Same as the top-level `trees`.")]
    public TreesConfig Trees { get; init; } = new();

    /// <summary>As in the configuration itself.</summary>
    [Key("Same as the top-level `combiner`.")]
    public CombinerConfig Combiner { get; init; } = new();

    /// <summary>As in the configuration itself.</summary>
    [Key("Same as the top-level `trainer`.")]
    public TrainerConfig Trainer { get; init; } = new();
}
