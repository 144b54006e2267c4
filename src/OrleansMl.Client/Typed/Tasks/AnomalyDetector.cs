using System.Text.Json.Nodes;
using OrleansMl.Client.Rows;
using OrleansMl.Client.Serving;
using OrleansMl.Client.Serving.Typed;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using static System.FormattableString;

namespace OrleansMl.Client.Typed.Tasks;

/// <inheritdoc cref="IAnomalyDetector{TRow}"/>
internal sealed class AnomalyDetector<TRow>(Predictor<TRow, bool> predictor)
    : IAnomalyDetector<TRow>
{
    // A column with the output's name would be taken as the labels, and no property in C# style has this one.
    private const string Unlabeled = "is_anomaly";

    public static JsonObject DescribeOutput(RowMember? label, double? rate) =>
        TrainingDocument.Output(label?.Column ?? Unlabeled, TaskTypes.Anomaly, ("rate", rate));

    public static void Check(ModelDescription model)
    {
        if (model.Signature?.Objective is not TaskTypes.Anomaly)
            throw new InvalidInputException(
                Invariant(
                    $"The model '{model.Model}@{model.Version}' is not an anomaly detector. Train it with TrainAnomalyDetectorAsync."
                )
            );
    }

    public async Task<AnomalyPrediction> DetectAsync(
        TRow row,
        CancellationToken cancellationToken = default
    ) => (await DetectManyAsync([row], cancellationToken))[0];

    public async Task<IReadOnlyList<AnomalyPrediction>> DetectManyAsync(
        IReadOnlyList<TRow> rows,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(rows);
        return rows.Count == 0
            ? []
            : await predictor.RunAsync(rows, InferenceParameters.None, Read, cancellationToken);
    }

    public Task<bool> ReportOutcomeAsync(
        string? predictionId,
        bool isAnomaly,
        CancellationToken cancellationToken = default
    ) => predictor.ReportOutcomeAsync(predictionId, isAnomaly, cancellationToken);

    private static AnomalyPrediction[] Read(
        InferenceResponse response,
        InputMapping<TRow> inputs,
        Prediction<bool>[] predictions
    )
    {
        var reasons = response
            .Outputs.Where(output => output.Datatype == "BYTES")
            .OrderBy(output => output.Name, StringComparer.Ordinal)
            .Select(output => output.AsText())
            .ToList();
        return
        [
            .. predictions.Select(
                (prediction, row) =>
                    new AnomalyPrediction
                    {
                        IsAnomaly = prediction.Value,
                        Score = prediction.Score!.Value,
                        Reasons = reasons
                            .Select(columns => columns[row])
                            .Where(column => column.Length > 0)
                            .Select(column => inputs.MemberOf(column)?.Name ?? column)
                            .ToArray(),
                        Version = prediction.Version,
                        Id = prediction.Id,
                        Notes = prediction.Notes,
                    }
            ),
        ];
    }
}
