using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Shards;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Parts;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Features;
using OrleansMl.Core.Work;
using OrleansMl.Services.Features.Joins;
using OrleansMl.Services.Features.Segments;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Work;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Features;

/// <summary>Builds a training set by a point-in-time join: each row gets only the feature values known at its timestamp.</summary>
public sealed class TrainingSetWork(
    IGrainFactory grains,
    FeatureViews views,
    ViewBuilder builder,
    ShardJobs jobs,
    IArtifactReferences references,
    IDatasetReader reader,
    IDatasetShards shards,
    ILocalArtifacts artifacts,
    TimeProvider time
) : IWork<TrainingSetDocument, TrainingSet>, IDerivedWork<TrainingSetDocument, TrainingSet>
{
    public const string Kind = "training-set";

    /// <summary>Is raised when the same inputs would give other values, so that cached training sets are computed again.</summary>
    public const int Version = 3;

    public static WorkTraits Traits =>
        new()
        {
            DerivesDataset = true,
            Title = "Join features to",
            SubjectPage = "datasets/{subject}",
        };

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> FindInputsAsync(
        TrainingSetDocument document,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        var pins = new FeaturePins();
        // Reject invalid documents before queueing.
        await ResolveAsync(document, pins, cancellationToken);
        return pins.Things;
    }

    /// <inheritdoc/>
    public async Task<bool> IsReusableAsync(TrainingSet result, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(result);
        return await grains
            .GetGrain<IDatasetGrain>(result.Dataset.Name)
            .GetVersionAsync(result.Dataset.Version, cancellationToken)
            is not null;
    }

    /// <inheritdoc/>
    public async Task<TrainingSet> RunAsync(
        WorkContext<TrainingSetDocument, TrainingSet> work,
        CancellationToken stop
    )
    {
        ArgumentNullException.ThrowIfNull(work);
        var document = work.Document;
        var (rows, selected) = await ResolveAsync(document, new FeaturePins(work.MadeOf), stop);
        var output = grains.GetGrain<IDatasetGrain>(document.Output);
        try
        {
            var commit = await JoinAsync(work, rows, selected, stop);
            var manifest = await GrainRetry.CallAsync(
                () => output.CommitAsync(commit, stop),
                time,
                stop
            );
            return new TrainingSet(manifest.Id, commit.Reading);
        }
        catch (Exception error)
            when (error
                    is InvalidInputException
                        or NotFoundException
                        or ConflictException
                        or AccessRefusedException
            )
        {
            // Without a dataset, no deletion would ever drop the finished shards.
            if (await output.GetVersionAsync(null, stop) is null)
                await ShardCache.ClearAsync(references, JoinPlanner.HolderOf(document), stop);
            throw;
        }
    }

    /// <summary>Gives a joined shard the versions and times of its source, from which training selects new rows.</summary>
    private static DatasetShard Inherit(DatasetShard joined, DatasetShard source) =>
        joined.WithRuns(
            source
                .GetRuns()
                .Select(run => new RowRun
                {
                    Rows = run.Rows,
                    SinceVersion = 0,
                    SourceVersion = run.SinceVersion,
                })
        ) with
        {
            Times = source.Times,
        };

    private static DatasetCommit CommitOf(
        string id,
        DatasetManifest rows,
        TrainingSetDocument document,
        IReadOnlyList<SelectedView> selected,
        IReadOnlyList<DatasetShard> shards,
        IReadOnlyList<SplitStatistics> features
    )
    {
        var added = selected
            .SelectMany(view => view.Columns)
            .Select(
                (column, i) =>
                    column with
                    {
                        Nullable = features.Any(split => split.Columns[i].Missing > 0),
                    }
            );
        return new DatasetCommit
        {
            CommandId = $"work/{id}",
            Schema = [.. rows.Schema, .. added],
            NewShards = [.. shards.Zip(rows.Shards, Inherit)],
            Splits = rows.Splits,
            Statistics = JoinedStatistics.Of(rows.Statistics, features, new StatisticsLimits()),
            Source = document.Time is null
                ? $"{rows.Id} with features"
                : $"{rows.Id} joined point-in-time on '{document.Time}'",
            ImagePacks = rows.ImagePacks,
            Form = rows.Form,
            Origin = new DatasetOrigin
            {
                Hash = Derivations.HashOf([Kind, id]),
                Time = document.Time,
                Datasets =
                [
                    rows.Id,
                    .. selected
                        .Select(each => each.View.Root?.Table!.Id)
                        .OfType<DatasetVersionId>(),
                ],
            },
        };
    }

    private async Task<DatasetCommit> JoinAsync(
        WorkContext<TrainingSetDocument, TrainingSet> work,
        DatasetManifest rows,
        IReadOnlyList<SelectedView> selected,
        CancellationToken stop
    )
    {
        List<StoredView?> stored = [];
        foreach (var (view, _, _) in selected)
            stored.Add(
                view.Root is { } root
                    ? await builder.BuildAsync(work.Id, root, report: null, stop)
                    : null
            );
        var job = await new JoinPlanner(jobs, reader, artifacts).PlanAsync(
            work.Id,
            work.Document,
            rows,
            selected,
            stored,
            stop
        );

        List<DatasetShard> joined = [];
        var statistics = new StatisticsSum(new StatisticsLimits());
        JoinCounts[] counts = [.. selected.Select(_ => new JoinCounts())];
        var parts = jobs.RunAsync(
            new JoinWork(grains, views, reader, shards, artifacts),
            job with
            {
                Report = progress => work.ReportAsync(progress),
            },
            stop
        );
        await foreach (var part in parts)
        {
            joined.Add(part.Shard);
            statistics.Add(part.Statistics);
            foreach (var (sum, added) in counts.Zip(part.Counts))
                sum.Add(added);
        }

        List<string> notes = [];
        foreach (var ((view, _, columns), files, found) in selected.Zip(stored, counts))
        {
            if (files is not null)
                notes.Add(
                    found.Describe(view.Root!, columns, rows.Schema)
                        + string.Concat(files.Notes.Select(note => $" {note.Text}"))
                );
        }
        return CommitOf(
            work.Id,
            rows,
            work.Document,
            selected,
            joined,
            statistics.ToStatistics()
        ) with
        {
            Reading = notes,
        };
    }

    private async Task<(DatasetManifest Rows, IReadOnlyList<SelectedView> Views)> ResolveAsync(
        TrainingSetDocument document,
        FeaturePins pins,
        CancellationToken cancellationToken
    )
    {
        var rows = await grains
            .GetGrain<IDatasetGrain>(document.Dataset.Name)
            .GetVersionAsync(pins.Next ?? document.Dataset.Version, cancellationToken)
            ?? throw new NotFoundException(
                $"Dataset {document.Dataset} was not found. Import it first."
            );
        pins.Add(LineageNodeIds.Of(rows.Id));
        if (document.Time is { } moment)
            FeatureColumns.Date($"{rows.Id}", rows.Schema, moment);
        List<SelectedView> met = [];
        foreach (var selection in document.Features)
        {
            var pinned = pins.Things.Count;
            var view = await views.FindAsync(selection, pins, cancellationToken);
            if (document.Time is null && view.IsTimed)
                throw new InvalidInputException(
                    $"time: this setting is required, because the features of {view.Id} change over time. Set it to the timestamp column of {rows.Id}."
                );
            var columns = FeatureViews.Added(selection, view, rows, document.Time);
            met.Add(new(view, [.. pins.Things.Skip(pinned)], columns));
        }

        FeatureColumns.RequireDistinct(rows.Schema.Concat(met.SelectMany(view => view.Columns)));
        return (rows, met);
    }
}
