using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Kinds;

/// <summary>An ensemble member. Members share inputs and outputs, and their predictions are averaged.</summary>
public sealed record MemberConfig
{
    /// <summary>The maximum number of members.</summary>
    public const int MaxMembers = 32;

    /// <summary>The member's weight in the average.</summary>
    [Key("The member's weight in the ensemble's average.")]
    [Range(0, 1_000_000, Above = true)]
    public double Weight { get; init; } = 1;

    /// <summary>Network or Trees.</summary>
    [Key("The member's model type.")]
    [Words("network", "trees")]
    public ModelType ModelType { get; init; }

    /// <summary>The member's tree settings, with the same keys as at the top level.</summary>
    [Key("Same as the top-level `trees`.")]
    public TreesConfig Trees { get; init; } = new();

    /// <summary>The member's combiner, with the same keys as at the top level.</summary>
    [Key("Same as the top-level `combiner`.")]
    public CombinerConfig Combiner { get; init; } = new();

    /// <summary>The member's trainer settings, with the same keys as at the top level.</summary>
    [Key("Same as the top-level `trainer`.")]
    public TrainerConfig Trainer { get; init; } = new();
}
