using System.Text.Json;
using OrleansMl.Core.Outcomes.Delays;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Tests.Outcomes;

public sealed class OutcomeDelaysTests
{
    private static readonly DelaySettings Table = new(IsClassifier: true, null, null);

    [Theory]
    [InlineData(0.01)]
    [InlineData(604_800)]
    public void Short_durations_that_arrive_first_do_not_lower_the_level_however_long_a_period_is(
        double seconds
    )
    {
        var traffic = new DelayedTraffic(1, isClassifier: false, (days, _) =>
            Math.Min((int)(days / 4), 5)
        )
        {
            TickLength = TimeSpan.FromSeconds(seconds),
            Settings = new(IsClassifier: false, TimeSpan.FromDays(400), null),
        };

        for (var tick = 1; tick <= 10; tick++)
        {
            traffic.Tick(800);

            AssertLevel(traffic, 0.05);
            Assert.Equal(800 * Math.Min(tick, 5), traffic.CountYoung);
        }

        Assert.True(traffic.ArrivedMean < 0.92 * traffic.TrueMean);
    }

    [Fact]
    public void Positives_that_arrive_a_period_before_their_negatives_show_a_drift_at_once()
    {
        var traffic = new DelayedTraffic(2, isClassifier: true, (label, _) => label > 0 ? 0 : 1);
        for (var tick = 0; tick < 8; tick++)
        {
            traffic.Drift = tick < 5 ? 0 : -1;
            traffic.Tick(900);

            Assert.Equal(900, traffic.CountYoung);
            AssertLevel(traffic, tick == 0 ? 0.2 : 0.02, rows: 900);
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(0.01)]
    public void A_few_negatives_among_all_positives_keep_the_level_even_if_the_model_is_weak(
        double signal
    )
    {
        var traffic = new DelayedTraffic(3, isClassifier: true, SomeNegatives) { Signal = signal };

        var delays = traffic.Tick(2_000);

        Assert.True(traffic.ArrivedMean > 0.6);
        Assert.Equal(2_000, traffic.CountYoung);
        AssertLevel(traffic, 0.12);
        Assert.Contains("keep the predicted level", delays.Describe(), StringComparison.Ordinal);
    }

    [Fact]
    public void One_cohort_that_is_reported_shortest_first_is_young_until_it_is_complete()
    {
        var traffic = new DelayedTraffic(4, isClassifier: false, (days, _) =>
            Math.Clamp((int)(days / 3.5) - 1, 0, 3)
        );
        for (var part = 0; part < 4; part++)
        {
            traffic.Tick(part == 0 ? 3_000 : 0);

            Assert.Equal(part < 3 ? 3_000 : 0, traffic.CountYoung);
            AssertLevel(traffic, 0.04);
        }
    }

    [Theory]
    [InlineData(true, 0.1, 1)]
    [InlineData(false, 0.25, 1)]
    [InlineData(true, 1, 4)]
    [InlineData(false, 1, 4)]
    public void Random_reports_and_independent_delays_do_not_hold_up_a_drift(
        bool isClassifier,
        double reported,
        int ticks
    )
    {
        var traffic = new DelayedTraffic(5, isClassifier, (_, random) =>
            random.NextDouble() < reported ? random.Next(ticks) : null
        );
        for (var tick = 0; tick < 10; tick++)
        {
            traffic.Drift =
                tick < 6 ? 0
                : isClassifier ? 0.8
                : 0.3;

            Assert.Null(traffic.Tick(1_000).Describe());
            Assert.Equal(0, traffic.CountYoung);
        }
    }

    [Fact]
    public void A_class_that_is_always_reported_less_often_is_weighted_once_the_waiting_time_has_shown_that()
    {
        var traffic = new DelayedTraffic(6, isClassifier: true, SomeNegatives)
        {
            Unevenness = 1,
            Settings = new(IsClassifier: true, TimeSpan.FromSeconds(18), null),
        };
        for (var tick = 1; tick <= 8; tick++)
        {
            traffic.Tick(1_000);

            Assert.Equal(tick <= 5 ? 1_000 * tick : 0, traffic.CountYoung);
            AssertLevel(traffic, 0.12);
        }

        Assert.Contains("weighted", traffic.Delays!.Describe(), StringComparison.Ordinal);
    }

    [Fact]
    public void Outcomes_of_only_one_class_never_become_mature()
    {
        var traffic = new DelayedTraffic(7, isClassifier: true, (label, _) => label > 0 ? 0 : null)
        {
            Settings = new(IsClassifier: true, TimeSpan.FromSeconds(5), null),
        };
        for (var tick = 0; tick < 6; tick++)
            traffic.Tick(300);

        Assert.Equal(1_800, traffic.CountYoung);
        Assert.Contains(
            "set a default outcome",
            traffic.Delays!.Describe(),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_period_is_young_if_its_few_open_cases_are_half_of_the_rare_class()
    {
        var traffic = new DelayedTraffic(8, isClassifier: true, (label, random) =>
            label > 0 && random.Next(2) == 0 ? 2 : 0
        )
        {
            Drift = -2,
        };
        for (var tick = 0; tick < 6; tick++)
            traffic.Tick(1_500);

        Assert.Equal(3_000, traffic.CountYoung);
    }

    [Fact]
    public void With_a_default_outcome_the_silence_of_young_predictions_shows_a_drift()
    {
        var traffic = new DelayedTraffic(9, isClassifier: true, (label, _) => label > 0 ? 0 : null)
        {
            Settings = new(IsClassifier: true, TimeSpan.FromSeconds(9), "no"),
            Unevenness = 1,
        };
        for (var tick = 0; tick < 7; tick++)
        {
            traffic.Drift = tick < 5 ? 0 : -1;
            traffic.Tick(1_000);
        }

        Assert.Equal(3_000, traffic.CountYoung);
        AssertLevel(traffic, 0.02, rows: 2_000);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Inverted_labels_and_placeholders_among_random_reports_are_left_to_the_screen(
        bool isClassifier
    )
    {
        var traffic = new DelayedTraffic(10, isClassifier, (_, random) =>
            random.NextDouble() < 0.3 ? 0 : null
        )
        {
            Fault = label =>
                isClassifier ? 1 - label
                : label % 0.1 < 0.05 ? -9_999
                : label,
        };

        traffic.Tick(2_000);

        Assert.Equal(0, traffic.CountYoung);
    }

    [Fact]
    public void Two_outcomes_are_too_few_to_wait_for_more()
    {
        var reported = 0;
        var traffic = new DelayedTraffic(11, isClassifier: true, (label, _) =>
            label > 0 && reported++ < 2 ? 0 : null
        );

        Assert.Equal(DateTimeOffset.MaxValue, traffic.Tick(500).MatureBefore);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_table_shows_its_young_rows_by_their_missing_labels_or_by_arrival_times(
        bool hasArrivalTimes,
        bool dropsUnlabeled
    )
    {
        var traffic = FillTable(
            (label, random) =>
                random.NextDouble() < 0.15 ? null
                : label > 0 ? 0
                : 14
        );
        var table = traffic
            .ToTable(hasArrivalTimes)
            .FindAll(row => row.Label is not null || !dropsUnlabeled);

        var delays = OutcomeDelays.Estimate(table, traffic.Now, Table, null);

        Assert.InRange((traffic.Now - delays.MatureBefore).TotalDays, 14, 16);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_table_with_independent_delays_has_no_young_rows(bool hasArrivalTimes)
    {
        var traffic = FillTable((_, random) => random.Next(30));

        var delays = OutcomeDelays.Estimate(
            traffic.ToTable(hasArrivalTimes),
            traffic.Now,
            Table,
            null
        );

        Assert.Equal(DateTimeOffset.MaxValue, delays.MatureBefore);
    }

    [Fact]
    public void Late_outcomes_in_a_table_make_the_first_live_ones_wait_until_they_show_independence()
    {
        static int? Due(double label, Random random) => random.Next(40);
        var table = new DelayedTraffic(15, isClassifier: false, Due) { Unevenness = 1 };
        for (var day = 0; day < 90; day++)
            table.Tick(30);
        var prior = OutcomeDelays.Estimate(
            table.ToTable(hasArrivalTimes: false),
            table.Now,
            new(IsClassifier: false, null, null),
            null
        );
        var traffic = new DelayedTraffic(16, isClassifier: false, Due) { Delays = prior };

        for (var day = 0; day < 8; day++)
            traffic.Tick(30);
        Assert.Equal(DateTimeOffset.MaxValue, prior.MatureBefore);
        Assert.Equal(240, traffic.CountYoung);

        for (var day = 0; day < 25; day++)
            traffic.Tick(30);
        Assert.Equal(0, traffic.CountYoung);
        Assert.Null(traffic.Delays!.Describe());
    }

    [Fact]
    public void A_few_very_late_outcomes_do_not_hide_that_the_lowest_arrive_first()
    {
        var traffic = new DelayedTraffic(17, isClassifier: false, (label, random) => random.Next(10)
            == 0
                ? 60
            : label < 5 ? 0
            : 1) { Unevenness = 1 };
        for (var day = 0; day < 120; day++)
            traffic.Tick(4);

        var delays = OutcomeDelays.Estimate(
            traffic.ToTable(hasArrivalTimes: true),
            traffic.Now,
            new(IsClassifier: false, null, null),
            null
        );

        Assert.True(delays is { HasDependentDelays: true, IsAssumed: false });
    }

    [Fact]
    public void The_stored_horizon_of_a_table_protects_the_first_outcomes_and_gives_way_to_a_faster_clock()
    {
        static int? Due(double label, Random random) =>
            random.NextDouble() < 0.15 ? null
            : label > 0 ? 0
            : 2;
        var table = FillTable(Due);
        var stored = JsonSerializer.Serialize(
            OutcomeDelays.Estimate(table.ToTable(hasArrivalTimes: true), table.Now, Table, null)
        );
        var traffic = new DelayedTraffic(12, isClassifier: true, Due)
        {
            Delays = JsonSerializer.Deserialize<OutcomeDelays>(stored),
            Unevenness = 1,
        };

        traffic.Tick(20);
        Assert.Equal(20, traffic.CountYoung);

        for (var tick = 0; tick < 7; tick++)
            traffic.Tick(300);
        Assert.Equal(600, traffic.CountYoung);
        AssertLevel(traffic, 0.05);
    }

    [Fact]
    public void Of_three_classes_the_late_one_is_implied()
    {
        var random = new Random(13);
        var now = DateTimeOffset.UnixEpoch;
        string[] classes = ["low", "normal", "high"];
        var served = new PredictedValue
        {
            Label = "normal",
            Probabilities = classes.ToDictionary(name => name, _ => 1.0 / 3),
        };
        var cases = Enumerable
            .Range(0, 900)
            .Select(_ => classes[random.Next(3)])
            .Select(name =>
                name == "high"
                    ? new OutcomeCase(now, null, null, served)
                    : new(now, now, new(name.ToUpperInvariant(), null), served)
            )
            .ToList();

        var implied = OutcomeDelays.Estimate(cases, now, Table, null).Imply(served, now);

        Assert.Equal("high", implied[0].Label.Label);
        Assert.InRange(implied[0].Weight, 0.85, 1);
        Assert.Equal(1, implied.Sum(each => each.Weight), 6);
    }

    private static int? SomeNegatives(double label, Random random) =>
        label > 0 || random.NextDouble() < 0.1 ? 0 : null;

    private static DelayedTraffic FillTable(Func<double, Random, int?> dueAfter)
    {
        var traffic = new DelayedTraffic(14, isClassifier: true, dueAfter)
        {
            TickLength = TimeSpan.FromDays(1),
            Unevenness = 1,
        };
        for (var day = 0; day < 90; day++)
            traffic.Tick(30);
        return traffic;
    }

    private static void AssertLevel(
        DelayedTraffic traffic,
        double tolerance,
        int rows = int.MaxValue
    )
    {
        var (actual, learned) = traffic.FindMeans(rows);
        Assert.InRange(learned / actual, 1 - tolerance, 1 + tolerance);
    }
}
