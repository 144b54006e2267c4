using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>
/// Numbers the changes to the planner's defaults. Every attempt plans its run again, and a checkpoint fits only the plan that wrote it.
/// The planner knows only the current defaults, so an unfinished run or search of another revision starts again.
/// </summary>
public static class DefaultsRevisions
{
    /// <summary>Increase it whenever the same configuration and data get another plan, other folds or other search spaces.</summary>
    public const int Current = 3;

    /// <summary>
    /// Returns whether a run must start again with the current defaults. An online run cannot read its events again, and a private
    /// run has paid for one chain of checkpoints. These two keep theirs; see <see cref="TrainingConfig.KeepsListedVocabularies"/>.
    /// </summary>
    public static bool RequireRestart(TrainingRunSpec spec) =>
        spec is { DefaultsRevision: not Current, Topic: null, Privacy: null };
}
