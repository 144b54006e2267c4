using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Versions;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Training;

namespace OrleansMl.Services.Comparisons;

/// <summary>
/// Scores each version of a history on the batch of rows that followed it. The first reader submits an <c>evaluate</c> task per version, and
/// later readers find its result.
/// </summary>
public sealed class BatchScores(IGrainFactory grains, IProjects projects)
{
    private const int HashDigits = 24;

    // Promotions wait for comparisons in the same queue.
    private const int Priority = -50;

    private static readonly TimeSpan KeepFor = TimeSpan.FromDays(365);

    /// <summary>Adds the scores that are known, and starts computing the others without waiting for them.</summary>
    /// <param name="versions">The history's versions, newest first.</param>
    /// <param name="oldest">The model's oldest version, which may be too old for the history.</param>
    public async Task<ModelHistory> AddAsync(
        ModelHistory history,
        IReadOnlyList<ModelVersionSnapshot> versions,
        ModelVersionSnapshot? oldest,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(history);
        List<ModelVersionSnapshot> trained =
        [
            .. versions.Append(oldest).OfType<ModelVersionSnapshot>().Where(IsTrainedOnRows),
        ];

        if (trained.Count == 0)
            return history;

        var metric = VersionKinds.DecidingMetricOf(trained[0]).Name;
        var tasks = await Task.WhenAll(
            versions.Select(version =>
                IsTrainedOnRows(version)
                    ? FindTaskAsync(version, trained, cancellationToken)
                    : Task.FromResult<BatchTask?>(null)
            )
        );
        return history with
        {
            BatchMetric = metric,
            PendingBatches = tasks.Count(scoring => scoring is { Task.EndedAt: null }),
            Versions =
            [
                .. history.Versions.Zip(tasks, (version, task) =>
                    version with
                    {
                        NextBatch = ReadScore(task, metric),
                    }
                ),
            ],
        };
    }

    private static bool IsTrainedOnRows(ModelVersionSnapshot version) =>
        version.Lineage is { Run: not null, Dataset: not null, QuantizedFrom: null, Privacy: null }
        && !TrainedVersion.Of(version).IsOnline
        && ComparedVersions.IsScoredByRow(version);

    private static DatasetVersionId SourceOf(ModelVersionSnapshot version) =>
        ModelHistories.SourceOf(version)!.Value;

    private static BatchScore? ReadScore(BatchTask? scoring, string metric)
    {
        if (scoring is not ({ Phase: WorkPhase.Succeeded } task, var firstVersion))
            return null;

        var comparison = RunTasks.ResultOf<ModelComparison>(task);
        var all = comparison.Slices[0];
        if (ModelHistories.Find(ComparedMetrics.FromWire(all.Metrics), metric) is not { } score)
            return null;

        var first =
            comparison.Model.Version == firstVersion
                ? score
                : ModelHistories.Find(ComparedMetrics.FromWire(all.Against), metric);
        return new()
        {
            Dataset = comparison.Dataset,
            Rows = all.Rows,
            Score = score,
            FirstVersion = first is null ? null : firstVersion,
            FirstScore = first,
        };
    }

    /// <summary>Returns the task that scores a version; null if no batch followed it, or if it cannot be scored.</summary>
    private async Task<BatchTask?> FindTaskAsync(
        ModelVersionSnapshot version,
        List<ModelVersionSnapshot> trained,
        CancellationToken cancellationToken
    )
    {
        var own = SourceOf(version);
        var related = trained.FindAll(other => SourceOf(other).Name == own.Name);

        // The newest version's batch is everything that was appended since.
        var next = related
            .Select(int? (other) => SourceOf(other).Version)
            .Where(number => number > own.Version)
            .Min();
        var rows = await grains
            .GetGrain<IDatasetGrain>(own.Name)
            .DescribeVersionAsync(next, cancellationToken);
        if (rows is not { Policy: null } || rows.Id.Version <= own.Version)
            return null;

        var seen = await VersionRows.FindSeenAsync(grains, version, cancellationToken);
        if (
            SeenShards.Of(seen, rows) is not { } shards
            || !rows.Shards.GetRuns().Any(shards.IsLater)
        )
            return null;

        // If the first version cannot score the rows, as after a column was dropped, the version is scored alone.
        var first = related.Last(other => SourceOf(other).Version <= own.Version);
        var task = await SubmitAsync(version, first, rows, cancellationToken);
        if (task is null or { Phase: WorkPhase.Failed } && first.Id != version.Id)
            task = await SubmitAsync(version, version, rows, cancellationToken);
        return task is null ? null : new(task, first.Id.Version);
    }

    private async Task<WorkSnapshot?> SubmitAsync(
        ModelVersionSnapshot version,
        ModelVersionSnapshot first,
        DatasetManifest rows,
        CancellationToken cancellationToken
    )
    {
        var document = JsonSerializer.Serialize(
            new
            {
                model = version.Id,
                against = first.Id,
                dataset = rows.Id,
                split = EvaluateDocument.NewRows,
            },
            ContractsJson.Options
        );

        // A purged model's numbers can be taken again, and an erasure changes rows under the same number.
        var hash = Derivations.HashOf(
            document,
            $"{version.CreatedAt:O}",
            $"{rows.ErasedAt ?? rows.CreatedAt:O}"
        );
        var grain = grains.GetGrain<IWorkGrain>(
            projects.QualifyLike(version.Id.Name, $"history-{hash[..HashDigits]}")
        );
        var spec = new WorkSpec
        {
            Kind = EvaluateWork.Kind,
            Document = document,
            SubmittedBy = $"history/{version.Id.Name}",
            Priority = Priority,
            KeepFor = KeepFor,
        };
        try
        {
            return await grain.GetAsync(cancellationToken)
                ?? await grain.SubmitAsync(spec, cancellationToken);
        }
        catch (Exception error)
            when (error
                    is InvalidInputException
                        or NotFoundException
                        or ConflictException
                        or AccessRefusedException
                        or OverloadedException
            )
        {
            // The rest of the history is still worth showing, and the next reader tries again.
            return null;
        }
    }

    private sealed record BatchTask(WorkSnapshot Task, int FirstVersion);
}
