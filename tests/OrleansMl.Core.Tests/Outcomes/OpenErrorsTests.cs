using OrleansMl.Core.Outcomes.Delays;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Tests.Outcomes;

/// <summary>Six days of a regression with 1,000 predictions each. An outcome comes at once or after three days.</summary>
public sealed class OpenErrorsTests
{
    private const int RowsPerDay = 1_000;

    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch.AddYears(50);
    private static readonly DateTimeOffset Now = Start.AddDays(6);

    private readonly Random _random = new(1);

    [Fact]
    public void Silence_far_below_the_outcomes_that_arrive_first_implies_no_error()
    {
        // Errors grow with the prediction, so those of the large ones say nothing about the small ones.
        var delays = Estimate(
            predicted => predicted * (1 + (0.4 * Noise())),
            (_, outcome) => outcome > 60
        );

        Assert.True(delays.HasDependentDelays);
        Assert.Equal(20, Imply(delays, 20), 0.5);
        Assert.InRange(Imply(delays, 65), 45, 57);
    }

    [Fact]
    public void Delays_that_depend_only_on_the_inputs_imply_no_error()
    {
        var delays = Estimate(
            predicted => predicted + (20 * Noise()),
            (predicted, _) => _random.NextDouble() < predicted / 100
        );

        Assert.All([30, 50, 70], predicted =>
            Assert.Equal(predicted, Imply(delays, predicted), 2.5)
        );
    }

    [Fact]
    public void A_model_whose_errors_are_small_does_not_refute_a_known_dependence()
    {
        var delays = Estimate(
            predicted => predicted + (0.1 * Noise()),
            (_, outcome) => outcome > 60
        );

        Assert.True(delays.HasDependentDelays);
        Assert.Equal(3, (Now - delays.MatureBefore).TotalDays, 0.01);
    }

    [Fact]
    public void A_bias_is_expected_to_last_only_if_it_has_been_steady()
    {
        var row = 0;
        var steady = Estimate(predicted => predicted + 5, (_, outcome) => outcome > 60);

        // The newer half of the mature cases has the same bias, but the older half had the opposite.
        var changing = Estimate(
            predicted => predicted + (row++ < 1.5 * RowsPerDay ? -5 : 5),
            (_, outcome) => outcome > 60
        );

        Assert.Equal(23, Imply(steady, 20), 0.2);
        Assert.Equal(20, Imply(changing, 20), 0.5);
    }

    [Fact]
    public void A_known_horizon_stays_while_the_oldest_cases_have_only_just_reached_it()
    {
        // The level has fallen, so the high outcomes that arrive first look like a fair sample.
        var served = new PredictedValue { Number = 10 };
        List<OutcomeCase> cases =
        [
            .. Enumerable
                .Range(0, 3 * 400)
                .Select(row => (At: Start.AddDays(row / 400.0), Outcome: 8.5 + (2 * Noise())))
                .Select(each =>
                    each.Outcome > 9.5
                        ? new OutcomeCase(each.At, each.At, new(null, each.Outcome), served)
                        : new(each.At, null, null, served)
                ),
        ];

        var delays = Estimate(cases, Start.AddDays(3));

        Assert.Equal(TimeSpan.FromDays(3), delays.MatureAge);
        Assert.InRange(delays.MatureBefore, Start, Start.AddHours(1));
    }

    private static OutcomeDelays Estimate(List<OutcomeCase> cases, DateTimeOffset now) =>
        OutcomeDelays.Estimate(
            cases,
            now,
            new(IsClassifier: false, TimeSpan.FromDays(60), null),
            new() { HasDependentDelays = true, MatureAge = TimeSpan.FromDays(3) }
        );

    private static double Imply(OutcomeDelays delays, double predicted) =>
        Enumerable
            .Range(1, 10)
            .Average(hours =>
                delays
                    .Imply(new() { Number = predicted }, Now.AddHours(-6 * hours))[0]
                    .Label.Number!.Value
            );

    /// <summary>Estimates the delays after a first table that has shown a dependence.</summary>
    private OutcomeDelays Estimate(
        Func<double, double> outcomeOf,
        Func<double, double, bool> isPrompt
    ) =>
        Estimate(
            [
                .. Enumerable
                    .Range(0, 6 * RowsPerDay)
                    .Select(row =>
                    {
                        var predicted = 10 + (80 * _random.NextDouble());
                        var outcome = outcomeOf(predicted);
                        var at = Start.AddDays((double)row / RowsPerDay);
                        var known = isPrompt(predicted, outcome) ? at : at.AddDays(3);
                        var served = new PredictedValue { Number = predicted };
                        return known < Now
                            ? new OutcomeCase(at, known, new(null, outcome), served)
                            : new(at, null, null, served);
                    }),
            ],
            Now
        );

    private double Noise() => (2 * _random.NextDouble()) - 1;
}
