using OrleansMl.Learners.Detection;
using OrleansMl.Platform;

namespace OrleansMl.Learners.Tests;

/// <summary>Each series covers 100 days from 2025-01-01, and its detector is stored and loaded once a day.</summary>
public sealed class DetectorFaultTests
{
    private const long Start = 1_735_689_600_000;
    private const long Hour = 3_600_000;
    private const int MaxOtherAlarms = 6;
    private static readonly DetectorRules Rules = new(0.001);

    private readonly Random _random = new(88);
    private SeriesDetector _detector = new();
    private double _last;

    [Theory]
    [InlineData(-9999, 1630, 70)]
    [InlineData(500, 1606, 8)]
    [InlineData(500, 1601, -8)]
    public void An_outlier_does_not_hide_the_next_one(double first, int next, double size) =>
        AssertAlarms(Run(i => i == 1600 ? first : Wave(i) + (i == next ? size : 0)), 1600, next);

    [Fact]
    public void An_outlier_does_not_delay_the_alarm_for_a_new_level() =>
        AssertAlarms(Run(i => i == 1600 ? 0 : Wave(i) + (i >= 1640 ? 15 : 0)), 1600, 1640);

    [Theory]
    [InlineData(-9999, 0, 400, 1)]
    [InlineData(-9999, 0, 100, 1)]
    [InlineData(-9999, 0, 400, 30)]
    [InlineData(-50, 0, 100, 1)]
    [InlineData(-5000, 1000, 100, 1)]
    public void Bad_values_do_not_widen_the_range(double bad, double spread, int period, int length)
    {
        var verdicts = Run(i =>
            i is >= 300 and < 1550 && (i - 300) % period < length
                ? bad + spread * Normal()
                : Wave(i) - (i == 2000 ? 8 : 0)
        );

        Assert.True(verdicts[2000].IsAnomaly);
        Assert.InRange(verdicts[^1].Expected - verdicts[^1].Lower, 0.5, 3);
    }

    [Fact]
    public void A_run_of_minus_one_does_not_become_the_level_of_a_noisy_positive_series()
    {
        var verdicts = Run(i => i is >= 1600 and < 1610 ? -1 : 60 + 12 * Normal());

        Assert.InRange(verdicts[1610].Expected, 45, 75);
        Assert.False(verdicts[1610].IsAnomaly);
    }

    [Fact]
    public void A_pattern_that_moves_by_an_hour_is_learned_again()
    {
        var verdicts = Run(i =>
            i == 2162 ? 70 : 10 + 100 * Open(i < 1600 ? i : i + 1) + 2 * Normal()
        );

        AssertAlarms(verdicts, 1601, 1615, 2162);
        Assert.InRange(verdicts[2376].Upper, 12, 30);
    }

    [Fact]
    public void Daylight_saving_time_raises_no_alarm_in_its_time_zone()
    {
        const int change = 1615;
        var verdicts = Run(
            i => 10 + 100 * Open(i < change ? i : i + 1) + 2 * Normal(),
            Rules with
            {
                Zone = IanaTimeZones.Find("America/New_York"),
            }
        );

        Assert.DoesNotContain(verdicts[change..(change + 48)], verdict => verdict.IsAnomaly);
    }

    [Fact]
    public void A_counter_raises_an_alarm_when_it_stops_but_not_when_it_restarts()
    {
        var verdicts = Run(i => i == 1000 ? 3 : Total(i), Rules with { IsCounter = true });

        AssertAlarms(verdicts, 2000);
        Assert.DoesNotContain(verdicts[1000..1003], verdict => verdict.IsAnomaly);
        Assert.InRange(verdicts[1999].Upper - verdicts[1999].Lower, 4, 12);
        Assert.Equal(_last + 10, verdicts[2000].Expected, tolerance: 1);
    }

    [Fact]
    public void An_undeclared_counter_is_recognized_and_its_stop_is_found()
    {
        Assert.Contains(Run(Total)[2000..2005], verdict => verdict.IsAnomaly);
        Assert.True(_detector.LooksLikeCounter);
    }

    [Theory]
    [InlineData(1, 90)]
    [InlineData(1, 45)]
    [InlineData(6, 90)]
    public void A_switch_that_stays_off_raises_one_alarm_when_it_is_due(int perHour, int day)
    {
        var verdicts = Run(i => i / perHour / 24 == day ? 0 : Open(i / perHour), perHour: perHour);

        Assert.Equal([(24 * day + 8) * perHour], Alarms(verdicts).Where(i => i > 168 * perHour));
    }

    [Fact]
    public void Each_outage_of_a_noisy_count_raises_an_alarm_and_nothing_negative_is_expected()
    {
        int[] outages = [1210, 1714, 2218];
        var verdicts = Run(i =>
            outages.Any(start => i >= start && i < start + 8)
                ? 0
                : Math.Round((3 + 500 * Open(i)) * Math.Exp(0.4 * Normal()))
        );

        AssertAlarms(verdicts, outages);
        Assert.All(verdicts[SeriesDetector.WarmUpEvents..], verdict =>
            Assert.InRange(verdict.Lower, 0, verdict.Expected)
        );
    }

    [Theory]
    [InlineData(3, null)]
    [InlineData(500, 1671)]
    public void A_third_outage_at_the_same_hour_raises_an_alarm_once_it_outlasts_the_others(
        int length,
        int? expected
    )
    {
        const int third = 1668;
        var verdicts = Run(i =>
            i is (>= 1596 and < 1599) or (>= 1644 and < 1647) || (i >= third && i < third + length)
                ? 0
                : Wave(i)
        );

        Assert.Equal(
            expected,
            Alarms(verdicts)
                .Where(i => i is >= third and < third + 12)
                .Cast<int?>()
                .SingleOrDefault()
        );
    }

    [Theory]
    [InlineData(null, 1503)]
    [InlineData(20, 1518)]
    [InlineData(0, null)]
    public void A_sensor_that_is_stuck_at_a_plausible_value_raises_one_alarm(
        int? stuckAfter,
        int? expected
    )
    {
        var verdicts = Run(
            i => i is >= 1499 and < 1600 ? 20 : 20 + Normal(),
            Rules with
            {
                StuckAfter = stuckAfter,
            }
        );

        Assert.Equal(
            expected,
            Alarms(verdicts).Where(i => verdicts[i].IsStuck).Cast<int?>().SingleOrDefault()
        );
    }

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public void Only_a_deviation_with_the_direction_and_size_raises_an_alarm(int side)
    {
        var verdicts = Run(
            i =>
                Wave(i)
                + side
                    * (
                        i switch
                        {
                            1600 => -50,
                            1601 => 4,
                            1602 => 7,
                            _ => 0,
                        }
                    ),
            Rules with
            {
                Side = side,
                MinDeviation = 5.5,
            }
        );

        Assert.Equal([1602], Alarms(verdicts));
    }

    private static double Open(int hour) => hour % 24 is >= 8 and < 18 ? 1 : 0;

    private static int[] Alarms(Verdict[] verdicts) =>
        [.. Enumerable.Range(0, verdicts.Length).Where(i => verdicts[i].IsAnomaly)];

    private static void AssertAlarms(Verdict[] verdicts, params int[] expected)
    {
        var alarms = Alarms(verdicts);
        Assert.All(expected, each => Assert.Contains(each, alarms));
        Assert.InRange(alarms.Length - expected.Length, 0, MaxOtherAlarms);
    }

    private double Normal() =>
        Math.Sqrt(-2 * Math.Log(1 - _random.NextDouble()))
        * Math.Cos(Math.Tau * _random.NextDouble());

    private double Wave(int hour) => 20 - 6 * Math.Cos(Math.Tau * hour / 24) + 0.3 * Normal();

    private double Total(int hour) => _last + (hour < 2000 ? 10 + Normal() : 0);

    private Verdict[] Run(Func<int, double> read, DetectorRules? rules = null, int perHour = 1)
    {
        var verdicts = new Verdict[2400 * perHour];
        for (var i = 0; i < verdicts.Length; i++)
        {
            _last = read(i);
            verdicts[i] = _detector.Observe(Start + i * Hour / perHour, _last, rules ?? Rules);
            if (i % (24 * perHour) == 0)
                Reload();
        }
        return verdicts;
    }

    private void Reload()
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        using var reader = new BinaryReader(stream);
        _detector.Write(writer);
        stream.Position = 0;
        _detector = SeriesDetector.Read(reader);
    }
}
