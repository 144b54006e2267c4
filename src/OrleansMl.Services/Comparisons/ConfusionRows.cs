using System.Runtime.CompilerServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Services.Datasets.Browsing;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Services.Comparisons;

/// <summary>
/// Finds the rows behind a confusion matrix. Predictions are not stored, so it scores the training dataset's rows again, outside
/// monitoring, until a page is full or its time is up.
/// </summary>
public sealed class ConfusionRows(
    ScoringCalls calls,
    ILocalArtifacts artifacts,
    IDatasetShards shards,
    TimeProvider time,
    IInferenceEngine? engine = null
)
{
    private const int BatchRows = 256;

    // The time is checked between calls, and a photo takes about a tenth of a second.
    private const int BatchPhotos = 16;

    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(5);

    /// <summary>Returns the held-out evaluation whose confusion matrix can be traced to rows; null if the version has none.</summary>
    public static Evaluation? FindEvaluation(ModelVersionSnapshot version)
    {
        ArgumentNullException.ThrowIfNull(version);

        // The matrix of a multi-label model is that of one tag, and that of a tagger or a segmentation counts tokens or pixels.
        if (
            version is not { Lineage.Dataset: not null, Signature.Objective: null }
            || TrainedVersion.Of(version).Config is not { Online: null } config
            || config.Outputs.Any(output => output.Type is FeatureType.Tags)
        )
            return null;

        return version
            .Evaluations.Where(each =>
                each is { Split: "test" or "validation", ConfusionMatrix.Count: > 0 }
            )
            .MaxBy(each => each.Split == "test");
    }

    /// <summary>Returns one page of rows.</summary>
    /// <param name="version">A version that <see cref="FindEvaluation"/> accepts.</param>
    /// <param name="dataset">The dataset version that it was trained on.</param>
    /// <param name="query">The rows to find.</param>
    /// <param name="admit">Charges a call of the model to the caller's limits.</param>
    /// <param name="cancellationToken">Stops the search.</param>
    public async Task<ConfusionMatches> FindAsync(
        ModelVersionSnapshot version,
        DatasetManifest dataset,
        ConfusionQuery query,
        Func<InferenceRequest, ValueTask> admit,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(version);
        ArgumentNullException.ThrowIfNull(dataset);
        ArgumentNullException.ThrowIfNull(query);
        var started = time.GetTimestamp();

        // The training rows already hold their features, with the values that the evaluation saw.
        using var inputs = new RowInputs(
            TrainedColumns.SignatureOf(version),
            RowSource.Of(dataset)
        );
        using var images = await DatasetImages.OpenAsync(artifacts, dataset, cancellationToken);
        using var judged = await JudgedModels.LoadAsync(
            artifacts,
            engine,
            version,
            cancellationToken
        );
        var scoring = judged is null ? calls.WithoutMonitoring() : calls.WithSession(judged);
        var search = new Search(version, dataset, query, admit, scoring);
        search.Matches.MayBeLearned = version.Judged is not null && judged is null;
        var size = inputs.Mapping.ReadsImageFiles ? BatchPhotos : BatchRows;
        await foreach (var (batch, first) in ReadAsync(dataset, query.From, cancellationToken))
        {
            var columns = dataset
                .Schema.Zip(batch.Columns)
                .ToDictionary(pair => pair.First.Name, pair => pair.Second, StringComparer.Ordinal);
            var joined = await inputs.JoinAsync(
                [.. inputs.Columns.Select(column => columns[column.Name])],
                batch.Rows,
                cancellationToken
            );
            joined = joined.WithImages(images);
            foreach (var rows in joined.Split(search.SelectCandidates(batch, columns), size))
            {
                var read = await joined.ReadAsync(rows, cancellationToken);
                await search.ScoreAsync(read, columns, first, cancellationToken);
                if (IsDone(first + rows[^1] + 1))
                    return search.Matches;
            }

            if (IsDone(first + batch.Rows))
                return search.Matches;
        }

        return search.Matches;

        bool IsDone(long next)
        {
            if (next < dataset.Rows && time.GetElapsedTime(started) >= TimeLimit)
                search.Matches.Next ??= next;
            return search.Matches.Next is not null;
        }
    }

    private async IAsyncEnumerable<(DatasetBatch Batch, long First)> ReadAsync(
        DatasetManifest dataset,
        long from,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        foreach (var (shard, start) in ShardScan.Locate(dataset.Shards))
        {
            if (start + shard.Rows <= from)
                continue;

            var first = Math.Max(start, from);
            using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
            using var batches = shards
                .ReadRows(file.Path, dataset.Schema, first - start, long.MaxValue)
                .GetEnumerator();
            while (await DedicatedThread.RunAsync(batches.MoveNext, cancellationToken))
            {
                yield return (batches.Current, first);
                first += batches.Current.Rows;
            }
        }
    }

    private sealed class Search(
        ModelVersionSnapshot version,
        DatasetManifest dataset,
        ConfusionQuery query,
        Func<InferenceRequest, ValueTask> admit,
        ScoringCalls calls
    )
    {
        // An evaluation stores the matrix of the first classified output.
        private readonly ComparedOutput _output = ComparedOutput
            .Of(version, dataset.Schema)
            .FirstOrDefault(output =>
                ModelOutputs.Find(version.Signature, output.Name)
                    is { Kind: OutputKind.Category or OutputKind.Binary }
            )
            ?? throw new InvalidInputException(
                $"{version.Id} predicts no class that is a column of {dataset.Id}."
            );

        private readonly HashSet<string> _classes = [.. FindEvaluation(version)?.Labels ?? []];

        public ConfusionMatches Matches { get; } = new();

        /// <summary>Returns the rows that must be scored: those of the split, without the ones that are known to have another class.</summary>
        public int[] SelectCandidates(DatasetBatch batch, Dictionary<string, ColumnBatch> columns)
        {
            var weakLabels =
                query.Split == "test"
                    ? ProbabilisticLabels.Find(dataset, _output.Truth.Name)
                    : null;
            return Array.FindAll(batch.RowsOf(query.Split), row =>
                weakLabels?.IsScored(columns[weakLabels.Source], row) != false
                && !HasOtherClass(CategoryText.Of(_output.Truth, columns[_output.Truth.Name], row))
            );
        }

        public async Task ScoreAsync(
            InputRows rows,
            Dictionary<string, ColumnBatch> columns,
            long first,
            CancellationToken cancellationToken
        )
        {
            if (rows.Rows.Length > 0)
                await admit(new() { Inputs = rows.Tensors });

            var scored = await calls.ScoreAsync(
                version.Id,
                rows,
                hasScored: true,
                cancellationToken
            );
            Matches.Rejected += scored.Refused.Count;
            if (scored.Rows.Length == 0)
                return;

            foreach (var (value, row) in _output.Read(scored.Outputs).Zip(scored.Rows))
            {
                if (
                    value.Label is not { } predicted
                    || _output.ReadLabel(value, columns[_output.Truth.Name], row) is not { } actual
                    || (
                        query.Cell is { } cell
                            ? actual != value.MatchClass(cell.Actual)
                                || predicted != value.MatchClass(cell.Predicted)
                            : actual == predicted
                    )
                )
                    continue;

                if (Matches.Rows.Count == query.Limit)
                {
                    Matches.Next = first + row;
                    return;
                }

                Matches.Rows.Add(new(first + row, actual, predicted, value.Confidence));
            }
        }

        private bool HasOtherClass(string? label) =>
            query.Cell is { } cell
            && label is not null
            && label != cell.Actual
            && _classes.Contains(label);
    }
}
