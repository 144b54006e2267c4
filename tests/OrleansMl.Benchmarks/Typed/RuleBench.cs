using System.Text.Json;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Serving.Retraining;

namespace OrleansMl.Benchmarks.Typed;

/// <summary>
/// Replays a real table as 52 weeks, with outcomes a week late, through two applications: one starts from a rule without rows, and the
/// other with the first quarter of the table.
/// </summary>
internal static class RuleBench
{
    public const string Part = "rule";

    private const string FromRule = "from-rule";
    private const string FromRows = "from-rows";
    private const int Weeks = 52;
    private const int Quarter = Weeks / 4;
    private const int Month = 4;
    private const int ParallelReports = 64;
    private const double MaxStandardErrors = 3;
    private const double MaxRatio = 1.05;

    private static readonly TimeSpan WeekLength = TimeSpan.FromSeconds(1);

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        List<BenchRow> results = [];
        foreach (
            var file in Directory.GetFiles(options.Data, "*.csv").Order(StringComparer.Ordinal)
        )
        {
            var name = Path.GetFileNameWithoutExtension(file);
            var table = await PythonPeer.RunAsync(
                options,
                "rule_tables.py",
                [file],
                cancellationToken
            );
            var rows = table.GetProperty("rows");
            results.AddRange(
                rows[0].GetProperty("label").ValueKind is JsonValueKind.Number
                    ? await CompareAsync<double>(name, rows, cancellationToken)
                    : await CompareAsync<bool>(name, rows, cancellationToken)
            );
        }
        return new(BenchReport.DescribeMachine(), results);
    }

    private static async Task<BenchRow[]> CompareAsync<TLabel>(
        string name,
        JsonElement table,
        CancellationToken cancellationToken
    )
        where TLabel : struct
    {
        var rows = table.Deserialize<RuleRow<TLabel>[]>(JsonSerializerOptions.Web)!;
        var weeks = rows.Select((row, id) => row with { Id = id })
            .GroupBy(row => row.Id * Weeks / rows.Length, (_, week) => week.ToArray())
            .ToArray();
        var options = new ModelOptions<RuleRow<TLabel>, TLabel>
        {
            Key = row => row.Id,
            Training = new() { Time = row => row.Time, Ignore = [row => row.Rule] },
        };

        await using var app = await TypedApp.CreateAsync(cancellationToken);
        await app.StartAsync(
            services =>
                services
                    .AddModel(
                        FromRule,
                        row => row.Label,
                        _ => [],
                        options with
                        {
                            Rule = row => row.Rule,
                        }
                    )
                    .AddModel(
                        FromRows,
                        row => row.Label,
                        _ => weeks[..Quarter].SelectMany(week => week),
                        options
                    ),
            cancellationToken
        );
        var fromRule = await ReplayAsync(app, FromRule, weeks, cancellationToken);
        var fromRows = await ReplayAsync(app, FromRows, weeks[Quarter..], cancellationToken);

        var year = fromRule.SelectMany(week => week).ToList();
        var isClass = typeof(TLabel) == typeof(bool);
        return
        [
            BenchRow.Measured(
                $"{name}: the rule answers",
                "weeks",
                fromRule.Count(week => week[0].IsRule)
            ),
            Compare(
                "year against the rule",
                isClass ? "error rate" : "RMSE",
                Mean(year.Select(each => each.Error)),
                Mean(year.Select(each => each.RuleError)),
                1
            ),
            BenchRow.AtMost(
                $"{name}: worst month above the rule",
                "standard errors",
                fromRule.Chunk(Month).Max(FindExcess),
                MaxStandardErrors
            ),
            Compare(
                "last quarter against a start with rows",
                isClass ? "log loss" : "RMSE",
                LastLoss(fromRule),
                LastLoss(fromRows),
                MaxRatio
            ),
        ];

        double Mean(IEnumerable<double> losses) =>
            isClass ? losses.Average() : Math.Sqrt(losses.Average());

        double LastLoss(List<Score[]> served) =>
            Mean(served[^Quarter..].SelectMany(week => week).Select(each => each.Loss));

        BenchRow Compare(string what, string unit, double ours, double other, double limit) =>
            BenchRow.Against(
                $"{name}: {what}",
                unit,
                [ours],
                [other],
                largerIsBetter: false,
                limit: limit
            );
    }

    private static async Task<List<Score[]>> ReplayAsync<TLabel>(
        TypedApp app,
        string model,
        RuleRow<TLabel>[][] weeks,
        CancellationToken cancellationToken
    )
        where TLabel : struct
    {
        var predictor = app.Get<IPredictor<RuleRow<TLabel>, TLabel>>(model);
        await predictor.WaitUntilReadyAsync(cancellationToken);

        List<Score[]> served = [];
        foreach (var (number, week) in weeks.Index())
        {
            var weekend = Task.Delay(WeekLength, TimeProvider.System, cancellationToken);
            var predictions = await predictor.PredictManyAsync(
                [.. week.Select(row => row with { Label = default })],
                cancellationToken
            );
            served.Add([.. week.Zip(predictions, ScoreRow)]);

            foreach (var due in (number == 0 ? [] : weeks[number - 1]).Chunk(ParallelReports))
                await Task.WhenAll(
                    due.Select(row =>
                        predictor.ReportOutcomeByKeyAsync(row.Id, row.Label, cancellationToken)
                    )
                );

            // A real week has daily cycles. Without one, the losses would mostly show how long ago enough outcomes last started a cycle.
            await app.Get<IGrainFactory>()
                .GetGrain<IModelRetrainingGrain>(model)
                .RunAsync(new(), cancellationToken);
            await weekend;

            var status = await app.AwaitCycleAsync(model, cancellationToken);
            if (number % Month == Month - 1)
                Console.WriteLine($"{model}@{status.Champion}: {status.Summary}");
        }
        return served;
    }

    private static Score ScoreRow<TLabel>(RuleRow<TLabel> row, Prediction<TLabel> prediction)
        where TLabel : struct
    {
        var error = ErrorOf(prediction.Value);
        return new(
            error,
            ErrorOf(row.Rule),
            row.Label is bool ? -Math.Log(prediction.ProbabilityOf(row.Label)) : error,
            prediction.Source is PredictionSource.Rule
        );

        double ErrorOf(TLabel answer) =>
            (answer, row.Label) is (double given, double actual) ? Math.Pow(given - actual, 2)
            : answer.Equals(row.Label) ? 0
            : 1;
    }

    /// <summary>Returns by how many standard errors the served answers were worse than the rule's, in a paired test.</summary>
    private static double FindExcess(Score[][] weeks)
    {
        double[] gaps =
        [
            .. weeks.SelectMany(week => week).Select(each => each.Error - each.RuleError),
        ];
        var mean = gaps.Average();
        var variance = gaps.Average(gap => Math.Pow(gap - mean, 2));
        return variance == 0 ? 0 : mean / Math.Sqrt(variance / gaps.Length);
    }

    /// <param name="Error">The squared error of the served value, or 1 for a wrong class.</param>
    /// <param name="Loss">The squared error, or the log loss.</param>
    private sealed record Score(double Error, double RuleError, double Loss, bool IsRule);
}
