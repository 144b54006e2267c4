using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>Finds how changed outcomes change the quality statistics. The rows of a query or a forecast count together, so it reads the others.</summary>
internal sealed class OutcomeCounts(PredictionSession session, JoinContext context)
{
    public async Task<List<QualityChange>> ListAsync(IEnumerable<PredictionRecord> changed)
    {
        List<QualityChange> changes = [];
        foreach (
            var version in changed
                .Where(row =>
                    (row.Stored.Window ?? row.State.Window) is not null && row.Prediction.IsServed
                )
                .GroupBy(row => row.Request.Version)
        )
        {
            var evaluator = context.Evaluators[version.Key];
            if (evaluator.Unit is not EvaluationUnit.Row)
            {
                changes.AddRange(await ListUnitsAsync(evaluator, [.. version]));
                continue;
            }

            // Independent rows are summed together, except in a canary, whose test needs the sums of each request.
            changes.AddRange(
                version
                    .GroupBy(row => row.Prediction.CanaryStep is null ? "" : row.Request.Id)
                    .SelectMany(rows =>
                        QualityChange.Of(
                            evaluator,
                            [],
                            [
                                .. rows.Select(row =>
                                    (row.ToJoined(row.Stored), row.ToJoined(row.State))
                                ),
                            ]
                        )
                    )
            );
        }

        return changes;
    }

    private static (string? Shared, string? Request) UnitOf(PredictionRecord row, RowState state) =>
        row.FindSharedUnit(state) is { } shared ? (shared, null) : (null, row.Request.Id);

    private async Task<List<QualityChange>> ListUnitsAsync(
        TaskEvaluator evaluator,
        List<PredictionRecord> changed
    )
    {
        List<(
            (string? Shared, string? Request) Unit,
            PredictionRecord Row,
            JoinedRow Before,
            JoinedRow After
        )> parts = [];
        foreach (var row in changed)
        {
            var isShared =
                row.Prediction.ForecastUnit is not null
                || (
                    evaluator.Unit is EvaluationUnit.Query
                    && TableQueries.FindUnit(row.Prediction, row.State.Query) is not null
                );
            row.State = row.State with
            {
                IsInSharedUnit = isShared && row.State.Window is not null,
            };

            // A correction can move a row to another query.
            var before = row.ToJoined(row.Stored);
            var after = row.ToJoined(row.State);
            var left = UnitOf(row, row.Stored);
            var entered = UnitOf(row, row.State);
            if (before.Outcome is null || after.Outcome is null || left == entered)
                parts.Add((after.Outcome is null ? left : entered, row, before, after));
            else
                parts.AddRange(
                    (left, row, before, before.WithoutOutcome()),
                    (entered, row, after.WithoutOutcome(), after)
                );
        }

        List<QualityChange> changes = [];
        foreach (var unit in parts.GroupBy(part => part.Unit))
        {
            var stored = await ReadUnitAsync(unit.Key.Shared, unit.First().Row.Request);
            var own = unit.Select(part => (part.Before, part.After)).ToList();
            if (unit.First().Row.Prediction.ForecastUnit is not null)
            {
                foreach (var repeated in QualityChange.RemoveRepeats(stored, own))
                {
                    var row = unit.First(part =>
                        ReferenceEquals(part.Row.Prediction, repeated)
                    ).Row;
                    row.State = row.State with { Window = null, IsInSharedUnit = false };
                }
            }

            changes.AddRange(QualityChange.Of(evaluator, stored, own));
        }

        return changes;
    }

    private async Task<List<JoinedRow>> ReadUnitAsync(string? shared, RequestHeader request)
    {
        var rows = shared is null
            ? (await session.FindRequestAsync(request)).Where(row => !row.Stored.IsInSharedUnit)
            : (await session.FindUnitAsync(shared))
                .OrderBy(row => row.Request.Id, StringComparer.Ordinal)
                .ThenBy(row => row.Row);
        return [.. rows.Select(row => row.ToJoined(row.Stored))];
    }
}
