using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Retraining.Rows;

/// <summary>Lets a version predict stored rows, which have their features already. Monitoring does not see these predictions.</summary>
internal sealed class RowScoring(Lazy<ScoringCalls> calls, ModelSignatures signatures)
{
    private const int RowsAtOnce = 1_000;

    /// <summary>Returns the predictions for some rows of a batch, except for those that the version rejects.</summary>
    public async Task<List<(int Row, PredictedValue Value)>> PredictAsync(
        ModelVersionSnapshot version,
        IReadOnlyList<DatasetColumn> schema,
        DatasetBatch batch,
        int[] rows,
        CancellationToken cancellationToken
    )
    {
        List<(int, PredictedValue)> predictions = [];
        if (rows.Length == 0)
            return predictions;

        var inputs = DatasetInputs.Of(
            await signatures.GetAsync(version.Id, cancellationToken),
            schema
        );
        var evaluator = new LiveTask(version).Evaluator;
        var values = inputs
            .Columns.Select(column => batch.Columns[OutcomeColumns.IndexOf(schema, column.Name)])
            .ToList();
        foreach (var part in inputs.Split(values, rows, RowsAtOnce))
        {
            var predicted = await calls
                .Value.WithoutMonitoring()
                .ScoreAsync(
                    version.Id,
                    inputs.Read(values, part),
                    hasScored: true,
                    cancellationToken
                );
            if (predicted.Rows.Length > 0)
                predictions.AddRange(predicted.Rows.Zip(evaluator.Decode(predicted.Outputs)));
        }

        return predictions;
    }
}
