using OrleansMl.Core.Operations;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>Numbers the changes to the planner's defaults. Every attempt and report plans a run again, and must reach the same plan.</summary>
public static class DefaultsRevisions
{
    /// <summary>Recognizes free text despite long or repeated values, and regularizes trees for a rare class.</summary>
    public const int TextAndRareClasses = 1;

    /// <summary>The revision of this release.</summary>
    public const int Current = TextAndRareClasses;

    private const int OfPreviousRelease = 0;

    /// <summary>Returns the newest revision that every silo knows.</summary>
    public static async Task<int> ChooseAsync(
        IClusterUpgrade? upgrade,
        CancellationToken cancellationToken
    ) =>
        upgrade is not null && await upgrade.IsOpenAsync(cancellationToken)
            ? OfPreviousRelease
            : Current;
}
