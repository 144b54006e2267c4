using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Tests.Monitoring.Quality;

/// <summary>Four complete hours with errors of 1, and a fifth of which only the outcomes that are 5 too low have arrived.</summary>
public sealed class EarlyOutcomesTests
{
    private const int Hour = 3_600;
    private const int Rows = 400;

    private static readonly DateTimeOffset FifthHour = DateTimeOffset.FromUnixTimeSeconds(4 * Hour);

    private static readonly Dictionary<int, LiveTask> Tasks = new()
    {
        [2] = new(
            WatchWorld.Version with
            {
                Signature = new()
                {
                    Inputs = [],
                    Outputs =
                    [
                        new()
                        {
                            Name = "days",
                            Datatype = "FP32",
                            Shape = [-1],
                        },
                    ],
                    Task = "regression",
                },
            }
        ),
    };

    private static readonly List<QualityWindow> Windows =
    [
        .. Enumerable.Range(0, 4).Select(hour => CreateWindow(hour, Rows, 1)),
        CreateWindow(4, Rows / 4, 5),
    ];

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public void A_high_loss_is_an_alert_only_if_its_outcomes_are_mature(bool isYoung, int alerts)
    {
        var now = FifthHour.AddHours(1);

        var changes = new DefaultQualityAlerts([], null, now)
        {
            Retraining = new(),
            MatureBefore = isYoung ? FifthHour : DateTimeOffset.MaxValue,
        }.Evaluate(Tasks, Windows, now, TimeSpan.FromDays(7));

        Assert.Equal(alerts, changes.Raised.Count(alert => alert.Kind is AlertKinds.Quality));
    }

    [Fact]
    public void The_report_counts_early_outcomes_apart_but_keeps_complete_windows()
    {
        Dictionary<string, int> aliases = [];
        var byArrival = QualityReports.Of(
            Windows,
            new Dictionary<int, TaskEvaluator> { [2] = Tasks[2].Evaluator },
            aliases
        );

        var report = QualityReports.AddPredictions(
            byArrival,
            Windows,
            Tasks,
            aliases,
            FifthHour.AddHours(-2)
        )[0];

        Assert.Equal((4 * Rows, Rows / 4), (report.Total.Outcomes, report.EarlyOutcomes));
        Assert.Equal(
            1,
            report.Total.TaskMetrics.Single(metric => metric.Name == "rmse").Value,
            1e-9
        );
    }

    private static QualityWindow CreateWindow(int hour, int outcomes, double error)
    {
        var evaluator = Tasks[2].Evaluator;
        var sums = OutcomeSums.OfPredictions(Rows);
        for (var row = 0; row < outcomes; row++)
            evaluator.Add(
                sums,
                evaluator.Score(new() { Number = row + error }, new(null, row))!.Value
            );
        return new(2, "", hour * Hour, Hour, sums);
    }
}
