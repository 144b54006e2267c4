using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Tests.Monitoring;

public sealed class DefaultAlertsTests
{
    private static readonly WatchPolicy Plain = new();

    [Fact]
    public void Inputs_that_are_entirely_missing_raise_an_alert_without_any_rule()
    {
        var raised = Raised(Plain, WatchWorld.Profile(), Rows(25, _ => (float.NaN, null)));

        Assert.Equal(["age", "city"], raised.Select(alert => alert.Feature));
        Assert.Equal(
            "2 inputs have unusually many missing values (age, city).",
            AlertText.Summarize(raised)
        );
        Assert.Empty(
            Raised(
                Plain with
                {
                    DefaultAlerts = false,
                },
                WatchWorld.Profile(),
                Rows(25, _ => (float.NaN, null))
            )
        );
    }

    [Fact]
    public void A_model_with_five_rows_per_window_is_checked_too() =>
        Assert.Contains(
            Raised(
                Plain,
                WatchWorld.Profile(),
                [.. Enumerable.Repeat(Rows(5, _ => (float.NaN, "Oslo")), 4)]
            ),
            alert => alert is { Feature: "age", Rule: DefaultAlerts.MissingValues }
        );

    [Fact]
    public void An_imputed_value_counts_as_missing()
    {
        var call = Rows(50, _ => (50, "Oslo")) with
        {
            Imputed = [.. Enumerable.Range(0, 25).Select(row => new CellNote(row, "city", "Oslo"))],
        };

        var alert = Assert.Single(Raised(Plain, WatchWorld.Profile(), call));

        Assert.Equal(("city", 0.5), (alert.Feature, alert.Value));
    }

    [Theory]
    [InlineData(WatchMeasure.Psi, true)]
    [InlineData(WatchMeasure.JensenShannon, true)]
    [InlineData(WatchMeasure.LInfinity, true)]
    [InlineData(WatchMeasure.MissingDifference, false)]
    public void A_rule_on_an_input_fires_when_the_input_is_entirely_missing(
        WatchMeasure measure,
        bool hasReference
    )
    {
        var policy = new WatchPolicy { DefaultAlerts = false, Alerts = [Rule(measure, "age")] };
        var profile = ProfileBuilder.Build(
            WatchWorld.Version,
            hasReference ? WatchWorld.People : null,
            policy
        );

        Assert.Single(Raised(policy, profile, Rows(200, _ => (float.NaN, "Oslo"))));
    }

    [Fact]
    public void A_rule_that_names_no_input_is_reported() =>
        Assert.Contains(
            WatchWorld.Profile(new() { Alerts = [Rule(WatchMeasure.Psi, "aeg")] }).Problems,
            problem => problem.Contains("no monitored input or output named 'aeg'")
        );

    [Fact]
    public void A_shifted_input_raises_a_drift_alert()
    {
        var older = Rows(300, row => (40 + (row % 60), row % 10 < 6 ? "Oslo" : "Bergen"));

        var alert = Assert.Single(Raised(Plain, WatchWorld.Profile(), older));

        Assert.Equal((DefaultAlerts.InputDrift, "age"), (alert.Rule, alert.Feature));
    }

    // Ties that a float cannot hold exactly, many missing values, and categories from two values to unique names.
    [Theory]
    [InlineData(60, 2)]
    [InlineData(300, 100)]
    [InlineData(300, 1_000_000)]
    [InlineData(5_000, 100)]
    [InlineData(5_000, 3_000)]
    public void Rows_from_the_population_of_the_reference_raise_no_alert(int reference, int cities)
    {
        var random = new Random(7);
        (double Age, string? City) Draw() =>
            (
                random.NextDouble() < 0.3 ? double.NaN : random.Next(1, 5) / 10.0,
                random.NextDouble() < 0.02 ? null : $"city {random.Next(cities)}"
            );
        var profile = ProfileBuilder.Build(
            WatchWorld.Version,
            Reference([.. Enumerable.Range(0, reference).Select(_ => Draw())]),
            Plain
        );

        foreach (var size in new[] { 20, 40, 100, 150, 520, 800, 3_000 })
        {
            for (var repeat = 0; repeat < 15; repeat++)
                Assert.Empty(Raised(Plain, profile, Rows(size, _ => ((float, string?))Draw())));
        }
    }

    private static AlertRule Rule(WatchMeasure measure, string feature) =>
        new()
        {
            Name = "own",
            Measure = measure,
            Feature = feature,
            Above = 0.25,
        };

    private static WatchedCall Rows(int count, Func<int, (float Age, string? City)> row)
    {
        var rows = Enumerable.Range(0, count).Select(row).ToList();
        return WatchWorld.Call(
            [.. rows.Select(each => each.Age)],
            [.. rows.Select(each => each.City)],
            new bool[count]
        );
    }

    private static IReadOnlyList<AlertSnapshot> Raised(
        WatchPolicy policy,
        VersionProfile profile,
        params WatchedCall[] windows
    ) =>
        AlertEvaluation
            .AfterWindow(
                policy,
                profile,
                [.. windows.Select(call => Count(profile, call))],
                [],
                new Dictionary<string, int>(),
                WatchWorld.Now
            )
            .Raised;

    private static WindowCounts Count(VersionProfile profile, WatchedCall call)
    {
        var counter = new VersionCounter(profile, 2);
        counter.Add(call, null);
        return counter.Report("silo")!.Windows[0];
    }

    private static DatasetManifest Reference(List<(double Age, string? City)> rows)
    {
        var statistics = new DatasetStatistics(WatchWorld.People.Schema, new StatisticsLimits());
        statistics.Add(
            new DatasetBatch(
                rows.Count,
                new byte[rows.Count],
                [
                    new ColumnBatch { Numbers = [.. rows.Select(row => row.Age)] },
                    new ColumnBatch { Texts = [.. rows.Select(row => row.City)] },
                    new ColumnBatch { Booleans = new bool[rows.Count] },
                ]
            )
        );
        return WatchWorld.People with { Statistics = statistics.ToStatistics() };
    }
}
