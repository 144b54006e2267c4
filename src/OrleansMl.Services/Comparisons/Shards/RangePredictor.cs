using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Comparisons.Rows;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Comparisons.Shards;

/// <summary>Chooses the compared rows of a range and predicts them with each version, one range at a time. It disposes the sides and the images.</summary>
internal sealed class RangePredictor(
    ScoringCalls calls,
    IDatasetShards shards,
    ILocalArtifacts artifacts,
    DatasetManifest dataset,
    ComparedRows chosen,
    List<ComparedSide> sides,
    DatasetImages images,
    IReadOnlyList<ProbabilisticLabels> weakLabels
) : IShardWorker<FileRange, RangePredictions>
{
    private const int RowsPerCall = 1_024;

    private readonly bool[] _hasScored = new bool[sides.Count];

    public List<ComparedSide> Sides => sides;

    public ComparedRows Chosen => chosen;

    public async Task<RangePredictions> RunAsync(
        FileRange shard,
        CancellationToken cancellationToken
    )
    {
        using var file = await artifacts.AcquireAsync(shard.File, cancellationToken);
        var wanted = await DedicatedThread.RunAsync(
            () => Select(file.Path, shard),
            cancellationToken
        );
        var result = new RangePredictions(wanted, sides.ConvertAll(_ => new SidePredictions()));
        if (wanted.Length == 0)
            return result;

        DatasetColumn[] read =
        [
            .. sides.SelectMany(side => side.Inputs.Columns).DistinctBy(column => column.Name),
        ];
        var offset = wanted[0];
        using var batches = BatchRows
            .Limit(
                shards.ReadRows(file.Path, read, shard.Skip + offset, wanted[^1] + 1 - offset),
                sides.Min(side => side.Inputs.MaxJoinedRows)
            )
            .GetEnumerator();
        var next = 0;
        while (await DedicatedThread.RunAsync(batches.MoveNext, cancellationToken))
        {
            var batch = batches.Current;
            List<int> rows = [];
            while (next < wanted.Length && wanted[next] < offset + batch.Rows)
                rows.Add(wanted[next++] - offset);

            var columns = read.Zip(batch.Columns)
                .ToDictionary(pair => pair.First.Name, pair => pair.Second);
            List<InputBatch> joined = [];
            foreach (var (side, predictions) in sides.Zip(result.Sides))
            {
                var inputs = await side.JoinAsync(columns, images, batch.Rows, cancellationToken);
                predictions.Features = FeatureJoinSummary.Combine(
                    predictions.Features,
                    inputs.Summarize([.. rows])
                );
                joined.Add(inputs);
            }

            await PredictAsync(
                joined,
                [.. rows],
                shard.Position,
                offset,
                result,
                cancellationToken
            );
            offset += batch.Rows;
        }
        return result;
    }

    public void Dispose()
    {
        sides.ForEach(side => side.Dispose());
        images.Dispose();
    }

    // Most shards of a dataset that is split by time hold no test row, so no input is read for this.
    private int[] Select(string path, FileRange range)
    {
        DatasetColumn[] sources =
        [
            .. weakLabels.Select(labels =>
                dataset.Schema.First(column => column.Name == labels.Source)
            ),
        ];
        List<int> wanted = [];
        var offset = 0;
        foreach (var batch in shards.ReadRows(path, sources, range.Skip, range.Rows))
        {
            var rows = chosen.Select(batch, range.Position + offset);
            foreach (var (labels, values) in weakLabels.Zip(batch.Columns))
                rows = Array.FindAll(rows, row => labels.IsScored(values, row));

            foreach (var row in rows)
                wanted.Add(offset + row);
            offset += batch.Rows;
        }
        return [.. wanted];
    }

    private async Task PredictAsync(
        List<InputBatch> joined,
        int[] rows,
        long position,
        int offset,
        RangePredictions result,
        CancellationToken cancellationToken
    )
    {
        var scored = calls.OverlapAsync(
            joined[0]
                .Split(rows, RowsPerCall)
                .SelectMany(part => joined[^1].Split(part, RowsPerCall)),
            part => PredictPartAsync(joined, position + offset, part, cancellationToken),
            () => Array.TrueForAll(_hasScored, hasScored => hasScored)
        );
        await foreach (var batches in scored)
        {
            foreach (var (side, batch, isJudged) in batches)
            {
                _hasScored[side] |= batch.Rows.Length > 0;
                result.Sides[side].HasUsedJudged |= isJudged;
                result.Sides[side].Add(batch, offset);
            }
        }
    }

    /// <summary>Returns each version's predictions for the same rows of a batch that begins at a position.</summary>
    private async Task<List<(int Side, PredictedBatch Batch, bool IsJudged)>> PredictPartAsync(
        List<InputBatch> joined,
        long start,
        int[] positions,
        CancellationToken cancellationToken
    )
    {
        List<(int, PredictedBatch, bool)> predicted = [];
        foreach (var (i, side) in sides.Index())
        {
            var byJudged = positions.ToLookup(row => side.Judged?.Contains(start + row) == true);
            if (byJudged.Contains(true))
                predicted.Add((i, side.Judged!.Take(start, [.. byJudged[true]]), true));
            if (!byJudged.Contains(false))
                continue;

            var rows = await joined[i].ReadAsync([.. byJudged[false]], cancellationToken);
            var own = side.JudgedModel is { } judged ? calls.WithSession(judged) : calls;
            predicted.Add(
                (
                    i,
                    await own.ScoreAsync(side.Model, rows, _hasScored[i], cancellationToken),
                    side.JudgedModel is not null
                )
            );
        }
        return predicted;
    }
}
