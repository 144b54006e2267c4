using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Decisions;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Retraining.Rows;

/// <summary>Calibrates a model that has no outcomes yet on the rows that its training held out.</summary>
internal sealed class FirstCalibration(
    IGrainFactory grains,
    ILocalArtifacts artifacts,
    OutcomeDatasets datasets,
    RowScoring scoring,
    ModelSignatures signatures
)
{
    /// <summary>Returns the champion's predictions for the last held-out rows, with their labels.</summary>
    public async Task<List<(LoggedPrediction Prediction, GroundTruth Truth)>> ScoreAsync(
        Cycle cycle,
        DatasetManifest rows,
        CancellationToken cancellationToken
    )
    {
        var version = cycle.Champion.Version;
        if (version.Lineage is not { Dataset: { } own, IsRule: false })
            return [];

        var trained = await datasets.FindAsync(own.Name, own.Version, cancellationToken);
        var judged = trained is null
            ? null
            : await ComparedRowsReader.LoadJudgedAsync(
                grains,
                artifacts,
                version,
                trained,
                cancellationToken
            );
        if (judged is not null)
            rows = trained!;

        var inputs = DatasetInputs.Of(
            await signatures.GetAsync(version.Id, cancellationToken),
            rows.Schema
        );
        var label = rows.Schema.First(column => column.Name == cycle.Champion.Label);
        List<DatasetColumn> columns =
        [
            .. inputs.Columns.Append(label).DistinctBy(column => column.Name),
        ];
        var heldOut = new HeldOutOutcomes(cycle.Champion, label, judged);
        var position = rows.Rows;
        foreach (var shard in rows.Shards.Reverse().TakeWhile(_ => !heldOut.IsComplete))
        {
            foreach (
                var batch in Enumerable.Reverse(
                    await datasets.ReadAsync(shard, columns, cancellationToken)
                )
            )
            {
                position -= batch.Rows;
                var chosen = heldOut.Select(batch, batch.Columns[^1], position);
                heldOut.Add(
                    batch.Columns[^1],
                    await scoring.PredictAsync(version, columns, batch, chosen, cancellationToken)
                );
            }
        }

        return heldOut.Rows;
    }
}
