using OrleansMl.Core.Operations;

namespace OrleansMl.Retraining.Core.Decisions;

/// <summary>What a cycle did with its outcomes.</summary>
public sealed record CollectedRows(
    long Added = 0,
    long Held = 0,
    long Corrected = 0,
    long OfOtherLabels = 0,
    long LeftOut = 0,
    string? HoldNote = null
)
{
    public IEnumerable<string?> Describe() =>
        [
            Added > 0 ? $"Added {Plurals.Count(Added, "row")}." : null,
            Corrected > 0 ? $"Corrected {Plurals.Count(Corrected, "row")}." : null,
            OfOtherLabels > 0
                ? $"Set aside {Plurals.Count(OfOtherLabels, "outcome")} of another label. If that label is to stay, make its version the champion, with --resume."
                : null,
            LeftOut > 0
                ? $"Left out {Plurals.Count(LeftOut, "prediction")} that no report could reach."
                : null,
            HoldNote,
        ];
}
