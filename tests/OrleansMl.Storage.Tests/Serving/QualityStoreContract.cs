using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Feedback;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks.Classification;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Core.Training.Tasks.Rankings;
using OrleansMl.Core.Training.Tasks.Recommendations;
using OrleansMl.Core.Training.Tasks.Regression;
using OrleansMl.Core.Training.Tasks.Rerankers;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Serving;

public abstract class QualityStoreContract(DatabaseProvider? provider, PostgresServer postgres)
    : DatabaseTest(provider, postgres)
{
    private const int Seconds = 3_600;
    private static readonly DateTimeOffset Then = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private TaskEvaluator _evaluator = new ClassificationEvaluator();

    private IQualityStore Store => Get<IQualityStore>();

    [Fact]
    public async Task Outcomes_are_joined_once_and_summed_by_window_version_and_reference()
    {
        await AddAsync(Predicted("a"), Predicted("a", row: 1, label: "no"), Predicted("b", 2, "x"));

        var first = await JoinAsync(0, True("a"), True("a", 1), True("b"));
        var again = await JoinAsync(Seconds, True("a", label: "no"), True("b"), True("c"));
        await AddAsync(Predicted("c"));
        await JoinAsync(Seconds, True("c"));

        Assert.Equal((3, 0, 0), (first.Joined, first.Repeated, first.Unknown));
        Assert.Equal((0, 2, 1), (again.Joined, again.Repeated, again.Unknown));
        var read = await Store.ReadAsync("churn", 0, Seconds, Token);
        Assert.Equal(
            [(0L, 1, "", 2L, 1L), (0L, 2, "x", 1L, 1L), (Seconds, 1, "", 1L, 1L)],
            read.Select(w =>
                (w.Begin, w.Version, w.Reference, w.Tally.Rows, (long)w.Tally["accuracy"].Numerator)
            )
        );
        Assert.Equal(0.5, read[0].Tally[ClassificationEvaluator.Bins[9]].Denominator - 1.3, 1e-9);
        Assert.Single(await Store.ReadAsync("churn", 1, Seconds, Token));
        Assert.Empty(await Store.ReadAsync("churn", 0, 60, Token));
        Assert.Empty(await Store.ReadAsync("other", 0, Seconds, Token));
    }

    [Fact]
    public async Task Each_recommendation_of_a_commit_counts_by_itself()
    {
        _evaluator = new RecommendationEvaluator();
        string[] items = [.. Enumerable.Range(0, 10).Select(item => $"{item}")];
        var calls = Enumerable.Range(0, 40).ToList();
        await AddAsync([
            .. calls.Select(i => Predicted($"{i}") with { Value = new() { Items = items } }),
        ]);

        await JoinAsync(
            0,
            [.. calls.Select(i => True($"{i}", label: i % 4 == 0 ? $"{i / 4}" : "other"))]
        );

        var window = Assert.Single(await Store.ReadAsync("churn", 0, Seconds, Token));
        var recall = _evaluator.Estimate(window.Tally, RecommendationEvaluator.Recall)!.Value;
        Assert.Equal(0.25, recall.Value, 1e-9);
        Assert.InRange(recall.Variance!.Value, 0.004, 0.005);
    }

    [Fact]
    public async Task A_query_of_a_table_counts_whole_although_batches_divide_it()
    {
        _evaluator = new RankingEvaluator();
        var random = new Random(1);
        var table = new PredictionId(1, 0, Then.ToUnixTimeMilliseconds(), 0);
        var rows = Enumerable
            .Range(0, 600)
            .Select(i =>
            {
                var id = $"{TableQueries.Mark(table, i / 256)}";
                return new JoinedRow(
                    Predicted(id, row: i % 256) with
                    {
                        Value = new() { Number = random.NextDouble() },
                    },
                    True(id, i % 256, $"{random.Next(3)}") with
                    {
                        Query = $"q{i / 200}",
                    },
                    null
                );
            })
            .ToList();
        var expected = new MetricSums();
        foreach (var query in rows.Chunk(200))
            _evaluator.Add(expected, [.. query.Select(row => row.Score(_evaluator)!.Value)]);
        await AddAsync([.. rows.Select(row => row.Prediction)]);

        foreach (var part in rows.Chunk(150))
            await JoinAsync(0, [.. part.Select(row => row.Outcome!)]);

        var found = Assert.Single(await Store.ReadAsync("churn", 0, Seconds, Token)).Tally;
        Assert.Equal((600, 3), (found.Rows, found["ndcg_at_10"].Count));
        Assert.Equal(expected["ndcg_at_10"].Numerator, found["ndcg_at_10"].Numerator, 1e-9);
    }

    [Fact]
    public async Task An_outcome_of_another_kind_leaves_the_prediction_available_for_the_right_one()
    {
        _evaluator = new RegressionEvaluator();
        await AddAsync(Predicted("a") with { Value = new PredictedValue { Number = 3 } });

        Assert.Equal(1, (await JoinAsync(0, True("a", label: "yes"))).Unknown);
        Assert.Equal(1, (await JoinAsync(0, True("a") with { Label = null, Actual = 5 })).Joined);

        Assert.Equal(
            4,
            Assert
                .Single(await Store.ReadAsync("churn", 0, Seconds, Token))
                .Tally[TaskEvaluator.SquaredError]
                .Numerator
        );
    }

    [Fact]
    public async Task Many_writers_of_the_same_outcomes_count_each_once()
    {
        var ids = Enumerable.Range(0, 40).Select(i => $"{i}").ToList();
        await Task.WhenAll(
            Enumerable
                .Range(0, 6)
                .Select(async _ =>
                {
                    await AddAsync([.. ids.Select(id => Predicted(id))]);
                    await JoinAsync(0, [.. ids.Select(id => True(id))]);
                })
        );

        var window = Assert.Single(await Store.ReadAsync("churn", 0, Seconds, Token));
        Assert.Equal(ids.Count, window.Tally.Rows);
    }

    [Fact]
    public async Task Concurrent_callers_each_get_the_result_of_their_own_outcomes()
    {
        var callers = Enumerable.Range(0, 30).ToList();
        await AddAsync([
            Predicted("shared"),
            Predicted("shared"),
            .. callers.Select(i => Predicted($"{i * 2}")),
        ]);

        var results = await Task.WhenAll(
            callers.Select(i => JoinAsync(0, True($"{i}"), True("shared")))
        );

        Assert.Equal(callers.Select(i => i % 2), results.Select(result => result.Unknown));
        Assert.Single(results, result => result.Repeated == 0);
        Assert.Equal(
            16,
            Assert.Single(await Store.ReadAsync("churn", 0, Seconds, Token)).Tally.Rows
        );
    }

    [Fact]
    public async Task Old_and_surplus_predictions_and_old_windows_are_deleted()
    {
        await AddAsync([
            .. Enumerable
                .Range(0, 5)
                .Select(i => Predicted($"{i}") with { At = Then.AddMinutes(i) }),
        ]);
        await JoinAsync(0, True("0"));
        await JoinAsync(Seconds, True("4"));

        await Store.ForgetAsync("churn", Then.AddMinutes(1), 2, Seconds, Token);

        Assert.Equal(
            Seconds,
            Assert.Single(await Store.ReadAsync("churn", 0, Seconds, Token)).Begin
        );
        var left = await JoinAsync(0, [.. Enumerable.Range(0, 5).Select(i => True($"{i}"))]);
        Assert.Equal((1, 1, 3), (left.Joined, left.Repeated, left.Unknown));
    }

    [Fact]
    public async Task An_outcome_for_a_row_that_its_request_did_not_have_is_unknown()
    {
        await AddAsync(Predicted("a"));

        Assert.Equal(1, (await JoinAsync(0, True("a", row: 1))).Unknown);
    }

    [Fact]
    public async Task A_query_counts_once_in_the_window_of_its_latest_grade_and_ungraded_rows_are_irrelevant()
    {
        const string Id = "1-7-0-1";
        _evaluator = new RankingEvaluator();
        await AddAsync(Scored(Id));
        await JoinAsync(0, True(Id, 2, "1"));

        var click = Assert.Single(await Store.ReadAsync("churn", 0, Seconds, Token));
        await JoinAsync(Seconds, True(Id, 0, "1"));
        var both = Assert.Single(await Store.ReadAsync("churn", 0, Seconds, Token));

        Assert.Equal(0.5, click.Tally["ndcg_at_10"].Numerator, 1e-9);
        Assert.Equal((Seconds, 2L), (both.Begin, both.Tally.Rows));
        Assert.Equal(1.5 / (1 + (1 / Math.Log2(3))), both.Tally["ndcg_at_10"].Numerator, 1e-9);
        Assert.Equal(
            both.Tally.Ratios,
            (await Store.ReadExperimentAsync("churn", 7, Token))[1].Ratios
        );
    }

    [Theory]
    [InlineData("ndcg_at_10")]
    [InlineData("roc_auc")]
    [InlineData("mae")]
    public async Task Units_whose_rows_arrive_singly_and_concurrently_give_the_estimate_of_one_pass(
        string metric
    )
    {
        _evaluator = metric == "mae" ? new ForecastEvaluator("y") : new RerankingEvaluator();
        var random = new Random(1);
        var expected = new MetricSums();
        List<GroundTruthOutcome> outcomes = [];
        foreach (var rows in Enumerable.Range(0, 8).Select(unit => Scored($"1-7-0-{unit}")))
        {
            await AddAsync(rows);
            var truths = Array.ConvertAll(rows, row => True(row.Id, row.Row, $"{random.Next(2)}"));
            _evaluator.Add(
                expected,
                [
                    .. rows.Zip(truths, (row, truth) =>
                        new JoinedRow(row, truth, null).Score(_evaluator)!.Value
                    ),
                ]
            );
            outcomes.AddRange(truths);
        }

        await Task.WhenAll(outcomes.Select(outcome => JoinAsync(outcome.Row * Seconds, outcome)));

        var wanted = _evaluator.Estimate(expected, metric)!.Value;
        var found = _evaluator
            .Estimate((await Store.ReadExperimentAsync("churn", 7, Token))[1], metric)!
            .Value;
        var windows = QualityMeasures.Sum(
            (await Store.ReadAsync("churn", 0, Seconds, Token)).Select(window => window.Tally)
        );
        Assert.Equal(wanted.Value, found.Value, 1e-9);
        Assert.Equal(wanted.Variance!.Value, found.Variance!.Value, 1e-9);
        Assert.Equal(wanted.Value, _evaluator.Estimate(windows, metric)!.Value.Value, 1e-9);
    }

    [Fact]
    public async Task Late_and_corrected_outcomes_count_in_the_window_and_step_of_their_prediction()
    {
        var id = $"{new PredictionId(1, 7, 0, CanarySteps.Mark(step: 1))}";
        var begin = Then.ToUnixTimeSeconds();
        var arrival = begin + (72 * Seconds);
        await AddAsync([.. Enumerable.Range(0, 4).Select(row => Predicted(id, row: row))]);
        await JoinAsync(arrival, True(id, 0, "no"), True(id, 1));

        var statuses = await Store.JoinAsync(
            Context(arrival + Seconds),
            [True(id) with { IsCorrection = true }, True(id, 1) with { IsCorrection = true }],
            Token
        );
        var corrected = statuses.Count(status => status is JoinStatus.Corrected);

        var predicted = Assert.Single(
            await Store.ReadByPredictionAsync("churn", 0, Seconds, Token)
        );
        var arrived = Assert.Single(await Store.ReadAsync("churn", 0, Seconds, Token));
        var step = Assert.Single(await Store.ReadStepsAsync("churn", 7, Token));
        Assert.Equal(
            (1, begin, arrival, 1),
            (corrected, predicted.Begin, arrived.Begin, step.Step)
        );
        Assert.Equal(4, OutcomeSums.CountPredictions(predicted.Tally));
        Assert.All([predicted.Tally, arrived.Tally, step.Sums], sums =>
            Assert.Equal((2, 1), (sums.Rows, _evaluator.Compute(sums)["accuracy"]))
        );
        await Store.ForgetByPredictionAsync("churn", begin + 1, Token);
        Assert.Empty(await Store.ReadByPredictionAsync("churn", 0, Seconds, Token));
    }

    [Fact]
    public async Task A_forecast_that_was_requested_twice_counts_once()
    {
        _evaluator = new ForecastEvaluator("y");
        string[] ids = ["1-7-0-1", "1-7-0-2"];
        foreach (var id in ids)
            await AddAsync(
                Predicted(id) with
                {
                    Value = new()
                    {
                        Number = 3,
                        Step = 1,
                        Unit = "shop",
                    },
                }
            );

        foreach (var id in ids)
            await JoinAsync(0, True(id) with { Label = null, Actual = 5 });

        Assert.Equal(
            1,
            Assert.Single(await Store.ReadAsync("churn", 0, Seconds, Token)).Tally.Rows
        );
    }

    /// <summary>Returns a request of three rows with falling scores.</summary>
    private static LoggedPrediction[] Scored(string id) =>
        [
            .. Enumerable
                .Range(0, 3)
                .Select(row =>
                    Predicted(id, row: row) with
                    {
                        Value = new PredictedValue { Number = 0.9 - (row / 3.0) },
                    }
                ),
        ];

    private JoinContext Context(long begin) =>
        new(
            "churn",
            new QualityPeriod(begin, Seconds),
            new Dictionary<int, TaskEvaluator> { [1] = _evaluator, [2] = _evaluator }
        );

    private Task AddAsync(params LoggedPrediction[] predictions) =>
        Store.AddAsync("churn", Seconds, predictions, Token);

    private async Task<JoinResult> JoinAsync(long begin, params GroundTruthOutcome[] outcomes)
    {
        var statuses = await Store.JoinAsync(Context(begin), outcomes, Token);
        return new()
        {
            Joined = statuses.Count(status => status is JoinStatus.Joined),
            Repeated = statuses.Count(status => status is JoinStatus.Repeated),
            Unknown = statuses.Count(status => status is JoinStatus.Unknown),
        };
    }

    private static LoggedPrediction Predicted(
        string id,
        int version = 1,
        string reference = "",
        int row = 0,
        string label = "yes"
    ) =>
        new(
            id,
            row,
            version,
            reference,
            Then,
            new PredictedValue
            {
                Label = label,
                Confidence = 0.9,
                Probabilities = new Dictionary<string, double> { [label] = 0.9 },
                Rest = 0.1,
                Squares = 0.82,
            }
        );

    private static GroundTruthOutcome True(string id, int row = 0, string? label = "yes") =>
        new(id, row, 1, Then, label, null);
}
