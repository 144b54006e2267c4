using OrleansMl.Learners.Detection;

namespace OrleansMl.Learners.Tests;

public sealed class SeriesDetectorTests
{
    private const long Hour = 3_600_000;
    private const long Day = 24 * Hour;
    private const long Step = Hour / 4;
    private static readonly DetectorRules Rules = new(0.001);

    /// <summary>2024-01-01, at midnight.</summary>
    private const long Monday = 1_704_067_200_000;

    private readonly Random _random = new(74);
    private readonly SeriesDetector _detector = new();
    private long _time = Monday;

    [Theory]
    [InlineData(0.01, false)]
    [InlineData(0.01, true)]
    [InlineData(0.001, false)]
    [InlineData(0.001, true)]
    public void False_alarms_are_within_a_factor_of_two_of_the_rate(
        double rate,
        bool isSkewedAndIrregular
    )
    {
        const int events = 40_000;
        var alarms = 0;
        for (var index = 0; index < events; index++)
        {
            _time += isSkewedAndIrregular ? _random.NextInt64(2 * Step) : Step;
            var noise = isSkewedAndIrregular ? Math.Exp(Normal()) : Normal();
            alarms += _detector.Observe(_time, Pattern(_time) + noise, new(rate)).IsAnomaly ? 1 : 0;
        }

        Assert.InRange(alarms, events * rate / 2, events * rate * 2);
    }

    [Theory]
    [InlineData(1e-9)]
    [InlineData(1)]
    [InlineData(1e12)]
    public void A_value_that_is_normal_at_noon_is_an_anomaly_at_midnight(double unit)
    {
        Run(14 * 96, unit: unit);
        var atNoon = unit * Pattern(_time + 12 * Hour);

        Assert.True(_detector.Score(_time, atNoon, Rules).IsAnomaly);
        Run(48, unit: unit);
        Assert.False(_detector.Score(_time, atNoon, Rules).IsAnomaly);
    }

    [Fact]
    public void The_explanation_separates_the_daily_and_the_weekly_pattern()
    {
        for (; _time < Monday + 42 * Day; _time += Step)
        {
            var isWeekend = (_time - Monday) / Day % 7 >= 5;
            _detector.Observe(_time, (isWeekend ? 100 : Pattern(_time)) + Normal(), Rules);
        }

        var saturdayNoon = _time + 5 * Day + 12 * Hour;
        var parts = _detector.Explain(saturdayNoon, Rules);

        Assert.Equal(100, parts.Level, tolerance: 2);
        Assert.Equal(20.0 * 5 / 7, parts.Daily, tolerance: 2);
        Assert.Equal(-20.0 * 5 / 7, parts.Weekly, tolerance: 2);
        Assert.Equal(
            _detector.Score(saturdayNoon, null, Rules).Expected,
            parts.Level + parts.Daily + parts.Weekly,
            tolerance: 1e-9
        );
    }

    [Theory]
    [InlineData(15)]
    [InlineData(1000)]
    public void A_level_shift_raises_an_alarm_and_then_becomes_normal(double shift)
    {
        Run(14 * 96);

        var shifted = Run(14 * 96, shift);

        Assert.True(shifted[0].IsAnomaly);
        Assert.InRange(shifted.Count(verdict => verdict.IsAnomaly), 1, 6);
        Assert.Equal(Pattern(Monday + 20 * Step) + shift, shifted[20].Expected, tolerance: 4);
        Assert.True(_detector.Score(_time, Pattern(_time) + shift + 15, Rules).IsAnomaly);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(20)]
    [InlineData(1300)]
    public void An_outlier_does_not_hide_a_later_anomaly(int position)
    {
        Run(position);
        Run(1, shift: 1e9);
        Run(1400 - position);

        var verdict = _detector.Score(_time, Pattern(_time) + 10, Rules);

        Assert.True(verdict.IsAnomaly);
        Assert.Equal(Pattern(_time), verdict.Expected, tolerance: 1.5);
    }

    [Fact]
    public void A_late_event_is_compared_with_its_own_time_and_does_not_move_the_level()
    {
        Run(14 * 96);
        var (late, before) = (_time - 12 * Hour, _detector.Score(_time, null, Rules));

        Assert.False(_detector.Observe(late, Pattern(late), Rules).IsAnomaly);
        Assert.True(_detector.Observe(late, Pattern(_time), Rules).IsAnomaly);
        Assert.Equal(before.Expected, _detector.Score(_time, null, Rules).Expected);
    }

    [Fact]
    public void A_timestamp_in_the_far_future_does_not_stop_the_learning()
    {
        Run(14 * 96);
        _detector.Observe(_time + 3650 * Day, Pattern(_time), Rules);

        Run(96, shift: 50);

        Assert.Equal(
            Pattern(_time) + 50,
            _detector.Score(_time, null, Rules).Expected,
            tolerance: 3
        );
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.1)]
    [InlineData(1e12)]
    public void A_constant_series_raises_an_alarm_only_when_it_changes(double value)
    {
        for (var index = 0; index < 500; index++)
            Assert.False(_detector.Observe(_time += Step, value, Rules).IsAnomaly);

        Assert.True(_detector.Observe(_time += Step, value + 1, Rules).IsAnomaly);
    }

    [Fact]
    public void Rare_counts_are_normal_and_a_large_count_is_not()
    {
        var alarms = 0;
        for (var index = 0; index < 3000; index++)
            alarms += _detector
                .Observe(_time += Step, _random.Next(30) == 0 ? 1 : 0, Rules)
                .IsAnomaly
                ? 1
                : 0;

        Assert.InRange(alarms, 0, 8);
        Assert.True(_detector.Score(_time + Step, 6, Rules).IsAnomaly);
    }

    [Fact]
    public void An_alarm_is_outside_a_finite_range_and_agrees_with_the_score()
    {
        foreach (var (time, value) in Disorderly(20_000))
        {
            var verdict = _detector.Observe(time, value, Rules);

            Assert.True(double.IsFinite(verdict.Upper - verdict.Lower));
            Assert.InRange(verdict.Expected, verdict.Lower, verdict.Upper);
            Assert.InRange(verdict.Score, 0, 1);
            Assert.Equal(verdict.Score > 0.5, verdict.IsAnomaly);
            Assert.Equal(_detector.Events <= SeriesDetector.WarmUpEvents, verdict.IsWarmingUp);
            if (verdict.IsAnomaly && !verdict.IsStuck)
                Assert.True(
                    !verdict.IsWarmingUp && (value < verdict.Lower || value > verdict.Upper)
                );
        }
    }

    [Fact]
    public void A_detector_that_is_written_and_read_after_every_event_continues_identically()
    {
        var restored = new SeriesDetector();
        foreach (var (time, value) in Disorderly(3000))
        {
            using var reader = new BinaryReader(new MemoryStream(State(restored)));
            restored = SeriesDetector.Read(reader);

            Assert.Equal(
                _detector.Observe(time, value, Rules),
                restored.Observe(time, value, Rules)
            );
        }

        Assert.Equal(State(_detector), State(restored));
    }

    [Fact]
    public void Score_returns_the_verdict_of_Observe_and_changes_nothing()
    {
        var unscored = new SeriesDetector();
        foreach (var (time, value) in Disorderly(1000))
        {
            var scored = _detector.Score(time, value, Rules);
            _detector.Score(time + Day, 1e9, new(0.05));
            _detector.Explain(time, Rules);

            Assert.Equal(scored, _detector.Observe(time, value, Rules));
            Assert.Equal(scored, unscored.Observe(time, value, Rules));
        }

        Assert.Equal(State(unscored), State(_detector));
    }

    [Fact]
    public void The_state_is_small_and_another_format_is_rejected()
    {
        Run(3);
        Assert.InRange(State(_detector).Length, 1, 100);
        Run(10_000);
        var state = State(_detector);
        Assert.InRange(state.Length, 1, 4500);

        state[0] = 99;
        using var reader = new BinaryReader(new MemoryStream(state));
        Assert.Throws<InvalidDataException>(() => SeriesDetector.Read(reader));
    }

    /// <summary>80 at midnight and 120 at noon.</summary>
    private static double Pattern(long time) => 100 - 20 * Math.Cos(Math.Tau * (time % Day) / Day);

    private static byte[] State(SeriesDetector detector)
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        detector.Write(writer);
        return stream.ToArray();
    }

    private double Normal() =>
        Math.Sqrt(-2 * Math.Log(1 - _random.NextDouble()))
        * Math.Cos(Math.Tau * _random.NextDouble());

    private Verdict[] Run(int events, double shift = 0, double unit = 1)
    {
        var verdicts = new Verdict[events];
        for (var index = 0; index < events; index++, _time += Step)
            verdicts[index] = _detector.Observe(
                _time,
                unit * (Pattern(_time) + shift + Normal()),
                Rules
            );
        return verdicts;
    }

    /// <summary>Generates gaps, duplicate times, late events, outliers, constant stretches and changes of the magnitude.</summary>
    private IEnumerable<(long Time, double Value)> Disorderly(int events)
    {
        var unit = 1.0;
        for (var index = 0; index < events; index++)
        {
            _time += _random.Next(100) == 0 ? _random.NextInt64(9 * Day) : _random.Next(3) * Step;
            if (_random.Next(500) == 0)
                unit = _random.Next(4) == 0 ? 0 : Math.Pow(-10, _random.Next(-9, 13));
            var time = _time - (_random.Next(20) == 0 ? _random.NextInt64(Day) : 0);
            yield return (
                time,
                _random.Next(300) == 0 ? double.MaxValue : unit * (Pattern(time) + Normal())
            );
        }
    }
}
