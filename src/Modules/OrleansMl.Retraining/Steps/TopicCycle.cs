using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Models;
using OrleansMl.Core.Outcomes;
using static System.FormattableString;

namespace OrleansMl.Retraining.Steps;

/// <summary>A model that learns from its topic, as a cycle finds it.</summary>
/// <param name="Rows">The latest version of the champion's dataset.</param>
/// <param name="HasErasedRows">Whether the champion has learned rows that were erased.</param>
/// <param name="Start">The version to update; null to train from scratch.</param>
internal sealed record TopicCycle(
    ModelSnapshot Snapshot,
    TrafficSnapshot Traffic,
    TopicTask Champion,
    RetrainingState State,
    DatasetManifest Rows,
    bool HasErasedRows,
    ModelVersionSnapshot? Start
)
{
    /// <summary>Whether a training would differ from the champion, and from the last attempt to replace it.</summary>
    public bool HasNews =>
        Start is null || Rows.AddedAfter(Start.Lineage.Dataset!.Value.Version).Count > 0;

    /// <summary>The version that a cycle trained and that was rolled back to the champion; null if there is none, or that was accepted.</summary>
    public int? RolledBack
    {
        get
        {
            var rollbacks = Rollbacks.ByVersion(Snapshot, Traffic);
            var settled = Math.Max(State.ReviewedThrough, Champion.Version.Id.Version);
            return State
                .Versions.LastOrDefault(each =>
                    each.Version > settled && rollbacks.GetValueOrDefault(each.Version)
                )
                ?.Version;
        }
    }

    /// <summary>Says why no update may start; null if one may.</summary>
    public string? Obstacle =>
        RolledBack is { } version
            ? Invariant(
                $"Updates are suspended, because version {version} was rolled back, and an update would learn its events again. To resume them, run 'oml model retrain {Snapshot.Name} --accept', or promote a training of your own."
            )
        : new ServingGate(Snapshot).FindSuspension(Cycles.Champion) is { } suspension
            ? $"New events wait, because {suspension}."
        : Traffic.Canary is { Phase: not (CanaryPhase.Promoted or CanaryPhase.RolledBack) }
            ? "New events wait for the end of the canary release."
        : null;
}
