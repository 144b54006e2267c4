using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Labeling;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Retraining;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Retraining;

/// <summary>Calibrates a model that has no outcomes yet on the rows that its training held out.</summary>
internal sealed class FirstCalibration(
    OutcomeDatasets datasets,
    Lazy<ScoringCalls> calls,
    ModelSignatures signatures
)
{
    private const int MaxRows = 1_000;

    /// <summary>Returns the champion's predictions for the last held-out rows, with their labels.</summary>
    public async Task<List<(LoggedPrediction Prediction, GroundTruth Truth)>> ScoreAsync(
        Cycle cycle,
        DatasetManifest rows,
        CancellationToken cancellationToken
    )
    {
        var version = cycle.Champion.Version.Id;
        var inputs = DatasetInputs.Of(
            await signatures.GetAsync(version, cancellationToken),
            rows.Schema
        );
        var label = rows.Schema.First(column => column.Name == cycle.Champion.Label);
        List<DatasetColumn> columns =
        [
            .. inputs.Columns.Append(label).DistinctBy(column => column.Name),
        ];
        List<(LoggedPrediction, GroundTruth)> scored = [];
        foreach (var shard in rows.Shards.Reverse().TakeWhile(_ => scored.Count < MaxRows))
        {
            foreach (
                var batch in Enumerable
                    .Reverse(await datasets.ReadAsync(shard, columns, cancellationToken))
                    .TakeWhile(_ => scored.Count < MaxRows)
            )
            {
                int[] heldOut =
                [
                    .. Enumerable
                        .Range(0, batch.Rows)
                        .Where(row =>
                            batch.Splits[row] != DatasetSplits.Train
                            && RowId.TextOf(label, batch.Columns[^1], row) is not null
                        )
                        .TakeLast(MaxRows - scored.Count),
                ];
                var values = inputs
                    .Columns.Select(column =>
                        batch.Columns[OutcomeColumns.IndexOf(columns, column.Name)]
                    )
                    .ToList();
                foreach (var part in inputs.Split(values, heldOut, MaxRows))
                {
                    var predicted = await calls
                        .Value.WithoutMonitoring()
                        .ScoreAsync(
                            version,
                            inputs.Read(values, part),
                            hasScored: true,
                            cancellationToken
                        );
                    if (predicted.Rows.Length > 0)
                        scored.AddRange(
                            predicted.Rows.Zip(
                                cycle.Champion.Live.Evaluator.Decode(predicted.Outputs),
                                (row, value) =>
                                    (
                                        new LoggedPrediction(
                                            "",
                                            row,
                                            version.Version,
                                            "",
                                            default,
                                            value
                                        ),
                                        new GroundTruth(
                                            RowId.TextOf(label, batch.Columns[^1], row),
                                            null
                                        )
                                    )
                            )
                        );
                }
            }
        }

        return scored;
    }
}
