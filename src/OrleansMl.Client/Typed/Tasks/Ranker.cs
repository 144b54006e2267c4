using System.Text.Json.Nodes;
using OrleansMl.Client.Rows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using static System.FormattableString;

namespace OrleansMl.Client.Typed.Tasks;

/// <inheritdoc cref="IRanker{TRow}"/>
internal sealed class Ranker<TRow>(Predictor<TRow, double> predictor) : IRanker<TRow>
{
    public static JsonObject DescribeOutput(RowMember relevance, RowMember query) =>
        TrainingDocument.Output(relevance.Column, TaskTypes.Ranking, ("query", query.Column));

    public static void Check(ModelDescription model)
    {
        if (
            model.Signature?.Objective is TaskTypes.Anomaly
            || model.Signature?.ClassLabels.Count > 0
        )
            throw new InvalidInputException(
                Invariant(
                    $"The model '{model.Model}@{model.Version}' predicts classes: expected a score to rank by. Train it with TrainRankerAsync."
                )
            );
    }

    public async Task<IReadOnlyList<Ranked<TRow>>> RankAsync(
        IReadOnlyList<TRow> candidates,
        CancellationToken cancellationToken = default
    )
    {
        var predictions = await predictor.PredictManyAsync(candidates, cancellationToken);
        return predictions
            .Select(
                (prediction, index) =>
                    new Ranked<TRow>
                    {
                        Candidate = candidates[index],
                        Score = prediction.Value,
                        Version = prediction.Version,
                        Id = prediction.Id,
                        Notes = prediction.Notes,
                    }
            )
            .OrderByDescending(ranked => ranked.Score)
            .ToArray();
    }

    public Task<bool> ReportOutcomeAsync(
        string? predictionId,
        int relevance,
        CancellationToken cancellationToken = default
    ) => predictor.ReportOutcomeAsync(predictionId, relevance, cancellationToken);
}
