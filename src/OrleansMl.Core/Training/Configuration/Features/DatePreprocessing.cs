using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Training.Configuration.Times;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>The features that a date gives.</summary>
public sealed record DatePreprocessing : PreprocessingConfig
{
    /// <inheritdoc/>
    public override MissingValueKind Missing { get; init; } = MissingValueKind.Mean;

    /// <summary>The only parts of the date that the model reads; null: all cycles and the time itself.</summary>
    [Key(
        "The only parts of the date that the model reads.",
        Unset = "all cycles, and the time itself"
    )]
    [Count(0, 3)]
    public IReadOnlyList<DateCycle>? Cycles { get; init; }
}
