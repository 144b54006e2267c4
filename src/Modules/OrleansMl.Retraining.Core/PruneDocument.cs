using OrleansMl.Contracts.Documents;

namespace OrleansMl.Retraining.Core;

/// <summary>The arguments of the step that deletes old versions of continuous training.</summary>
public sealed record PruneDocument : CycleStepDocument
{
    public const int DefaultKeep = 10;

    [Key(
        "How many of the versions that continuous training created are kept, in addition to those in use."
    )]
    [Range(2, 500)]
    public int Keep { get; init; } = DefaultKeep;

    [Key(
        "How many former champions are kept in addition, for as long as their stored predictions can be explained."
    )]
    [Range(0, 500)]
    public int KeepServed { get; init; } = 100;
}
