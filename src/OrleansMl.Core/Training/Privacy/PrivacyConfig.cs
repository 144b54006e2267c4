using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Privacy;

namespace OrleansMl.Core.Training.Privacy;

/// <summary>The settings of differentially private training.</summary>
public sealed record PrivacyConfig
{
    /// <summary>The target ε.</summary>
    [Key("The bound on the privacy loss. Smaller values protect more and need more noise.")]
    [Range(0.01, 50)]
    public required double Epsilon { get; init; }

    /// <summary>The target δ.</summary>
    [Key(
        "The probability that the privacy loss exceeds epsilon. Keep it below 1 divided by the number of training rows."
    )]
    [Range(1e-10, 0.01)]
    public double Delta { get; init; } = 1e-5;

    /// <summary>The L2 norm to which each row's gradient is clipped.</summary>
    [Key("The L2 norm to which each row's gradient is clipped.")]
    [Range(0.0001, 10_000)]
    public double ClipNorm { get; init; } = 1;

    /// <summary>Public ranges and values, by column name.</summary>
    [Key(
        "The publicly known range or possible values of each column. Preprocessing uses these instead of statistics computed from the data.",
        Unset = "the declarations of a private dataset; a run that reads an undeclared column is rejected"
    )]
    [Count(1, PrivacyPolicy.MaxColumns, Keys = "column names")]
    public IReadOnlyDictionary<string, PublicColumn> Columns { get; init; } =
        new Dictionary<string, PublicColumn>();
}
