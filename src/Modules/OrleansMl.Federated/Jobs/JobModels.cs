using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Rounds;
using OrleansMl.Federated.Core.Trends;
using OrleansMl.Federated.Devices;

namespace OrleansMl.Federated.Jobs;

/// <summary>Describes a job's model to devices and operators, and decides which of its files to keep.</summary>
internal static class JobModels
{
    /// <summary>The hash of no bytes, which stands for the weights of a job that has no model yet.</summary>
    public static ArtifactId NoWeights { get; } = ArtifactId.Of([]);

    public static DevicePlanModel NoModel { get; } = new() { Tensors = [] };

    /// <summary>Returns what devices may download, or null if the job does not exist.</summary>
    public static PublishedModel? Publish(FederatedJobState state)
    {
        if (state.Spec is not { } spec)
            return null;

        var published = new PublishedModel
        {
            Cohort = spec.Cohort,
            Ended = RoundTransitions.IsEnded(state.Phase),
        };
        if (state.Start is not { } start)
            return published with
            {
                Current =
                    state.NeedsStatistics() && !published.Ended ? DescribeStatistics(state) : null,
            };

        return published with
        {
            Current = new CurrentModel
            {
                Job = spec.Name,
                Round = state.LastRound?.Round ?? 0,
                Ended = published.Ended,
                Model = start.Describe(spec.Work),
                Clusters = spec.Model.Clusters,
                Weights = new DeviceFile { Sha256 = state.Bases[^1], Bytes = start.BaseBytes },
            },
            Files = [.. start.DeviceFiles(), .. state.Bases],
        };
    }

    /// <summary>Returns the notes about the model and the latest results under the job's current settings, or null if there are none.</summary>
    public static IReadOnlyList<string>? Notes(FederatedJobState state)
    {
        List<string> notes =
        [
            .. state.ExpectsMasks && SecureDefaults.DescribeExposure(state.Spec!) is { } exposure
                ? [exposure]
                : Array.Empty<string>(),
            .. state.Start?.Notes ?? [],
            .. state.Counted?.Notes ?? [],
            .. state.Newest?.Notes ?? [],
            .. state.Evaluated?.Notes ?? [],
            .. TrendNotes.Find(
                state.Trend,
                hasUsedAllRounds: state is { Phase: FederatedJobPhase.Succeeded, Error: null }
            ),
        ];
        if (
            state.Start?.Statistics is { AreFrozen: false }
            && StatisticsRules.FindDistortion(RoundDecisions.GetNextRoundSpec(state))
                is { } distortion
        )
            notes.Add(
                $"The running statistics of batch normalization may become inaccurate, because {distortion}. To freeze them, submit a job with 'model.freeze_statistics: true'."
            );
        // A job that has outlasted one whole pause has enough devices, whatever the last count was.
        if (
            state.EndedAt is null
            && state.Succeeded <= state.Spec!.Cohort.SitOutRounds
            && DeviceShortage.Predict(RoundDecisions.GetNextRoundSpec(state), state.Population)
                is { } shortage
        )
            notes.Add(shortage);

        if (
            state.Round is { Group: null } round
            && round.Quorum < state.Spec!.Cohort.Quorum
            && state.Spec.HasDefaultQuorum
        )
            notes.Add(
                $"Many devices have fallen silent, so round {round.Round} aimed for {round.Size:N0} updates with a quorum of {round.Quorum:N0}. To prevent that, set cohort.quorum."
            );

        if (state.BoundedNote is { } bounded)
            notes.Add(bounded);

        if (state.Rollback is { } rollback)
            notes.Add(
                $"{rollback.Description} The reported ε, also of each device, omits any rounds that were lost."
            );

        return notes.Count > 0 ? [.. notes.Distinct()] : null;
    }

    /// <summary>Returns the artifacts to release. Devices can still download the model of a job that has ended.</summary>
    public static IReadOnlyList<ArtifactId> FindUnneeded(FederatedJobState state)
    {
        if (state.Start is not { } start)
            return state.Dropped;

        // Any other job may still register a version or be resumed.
        if (state.Phase is FederatedJobPhase.Succeeded)
            return
            [
                .. state
                    .Dropped.Union(start.PackageFiles())
                    .Except([.. start.DeviceFiles(), .. state.Bases]),
            ];
        return [.. state.Dropped.Except(start.PackageFiles())];
    }

    private static CurrentModel DescribeStatistics(FederatedJobState state) =>
        new()
        {
            Job = state.Spec!.Name,
            Round = state.LastRound?.Round ?? 0,
            Model = NoModel,
            Weights = new DeviceFile { Sha256 = NoWeights, Bytes = 0 },
            CollectsStatistics = true,
        };
}
