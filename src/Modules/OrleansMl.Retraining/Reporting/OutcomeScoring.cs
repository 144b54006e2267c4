using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Reporting;
using OrleansMl.Retraining.Rows;

namespace OrleansMl.Retraining.Reporting;

/// <summary>Gives a cycle's outcomes the scores that reports sum up, for which the first versions predict them.</summary>
internal sealed class OutcomeScoring(RaceScoring race)
{
    /// <param name="rows">The dataset so far.</param>
    public async Task<IReadOnlyList<OutcomeRow>> AddAsync(
        Cycle cycle,
        DatasetManifest rows,
        IReadOnlyList<OutcomeRow> outcomes,
        CancellationToken cancellationToken
    )
    {
        List<OutcomeRow> labeled = [.. outcomes.Where(row => row.Truth is not null)];
        if (labeled.Count == 0 || cycle.IsUpgrading)
            return outcomes;

        var ofFirst = await PredictFirstAsync(cycle, rows, labeled, cancellationToken);
        return
        [
            .. await DedicatedThread.RunAsync(
                () => OutcomeScores.Add(cycle, labeled, rows, ofFirst),
                cancellationToken
            ),
            .. outcomes.Where(row => row.Truth is null),
        ];
    }

    /// <summary>Each row gets the user's training that preceded its version, because a later one may have learned the row.</summary>
    private async Task<Dictionary<int, PredictedValue>> PredictFirstAsync(
        Cycle cycle,
        DatasetManifest rows,
        List<OutcomeRow> outcomes,
        CancellationToken cancellationToken
    )
    {
        var trainings = cycle.OwnTrainings.Select(move => move.To).OrderDescending().ToList();
        var (schema, batch) = await DedicatedThread.RunAsync(
            () => OutcomeBatches.Of(outcomes, rows, cycle.Champion),
            cancellationToken
        );
        Dictionary<int, PredictedValue> predictions = [];
        foreach (
            var served in Enumerable
                .Range(0, outcomes.Count)
                .GroupBy(row => trainings.Find(first => first <= outcomes[row].Prediction.Version))
        )
        {
            if (await race.FindFirstAsync(cycle, served.Key, cancellationToken) is not { } first)
                continue;

            foreach (
                var (row, value) in await race.PredictAsync(
                    first,
                    [.. served],
                    outcomes,
                    schema,
                    batch,
                    cancellationToken
                ) ?? []
            )
                predictions[row] = value;
        }

        return predictions;
    }
}
