using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>
/// Numbers the changes to the planner's defaults. Every attempt plans its run again, and a checkpoint fits only the plan that wrote it.
/// During a rolling upgrade, silos of two releases continue each other's runs, so the planner also knows the previous release's defaults.
/// An unfinished run or search of any other revision starts again.
/// </summary>
public static class DefaultsRevisions
{
    /// <summary>Increase it whenever the same configuration and data get another plan, other folds or other search spaces.</summary>
    public const int Current = 4;

    /// <summary>The revision of the previous release; see <see cref="TrainingConfig.HasCurrentDefaults"/>.</summary>
    public const int Previous = 3;

    /// <summary>The first revision that counts vocabularies in the rows, and reads repeated integer IDs as categories.</summary>
    public const int CountedVocabularies = 3;

    /// <summary>Returns the revision for a new run or search: the newest that every silo knows.</summary>
    public static async Task<int> ChooseAsync(
        IClusterUpgrade? upgrade,
        CancellationToken cancellationToken
    ) => upgrade is not null && await upgrade.IsOpenAsync(cancellationToken) ? Previous : Current;

    /// <summary>Returns whether the planner has the defaults of a revision.</summary>
    public static bool IsKnown(int revision) => revision is Previous or Current;

    /// <summary>
    /// Returns whether a run must start again with known defaults. An online run cannot read its events again, and a private
    /// run has paid for one chain of checkpoints. These two keep theirs; see <see cref="TrainingConfig.CountsVocabularies"/>.
    /// </summary>
    public static bool RequireRestart(TrainingRunSpec spec) =>
        spec is { Topic: null, Privacy: null } && !IsKnown(spec.DefaultsRevision);
}
