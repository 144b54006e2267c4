using OrleansMl.Core.Privacy.MembershipInference;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Tests.Privacy.MembershipInference;

public sealed class MembershipAttackTests
{
    private SplitMix64 _random = new(1);

    [Fact]
    public void The_AUC_is_the_fraction_of_pairs_in_order_and_ties_count_half()
    {
        var members = Draw(70, () => _random.NextBelow(12));
        var others = Draw(50, () => _random.NextBelow(9));

        var pairs = members.SelectMany(a => others.Select(b => (Math.Sign(a - b) + 1) / 2.0));

        Assert.Equal(pairs.Average(), new MembershipAttack(members, others).Auc().Value, 1e-12);
    }

    [Fact]
    public void The_AUC_interval_has_95_percent_coverage()
    {
        // A uniform score shifted by 0.2 wins with probability 1 − 0.8² / 2.
        var covered = Enumerable
            .Range(0, 600)
            .Select(_ => new MembershipAttack(Uniform(200, 0.2), Uniform(60, 0)).Auc().Interval)
            .Count(interval => interval.Low <= 0.68 && interval.High >= 0.68);

        Assert.InRange(covered, 552, 585);
    }

    [Fact]
    public void A_true_positive_rate_never_exceeds_its_false_positives_and_needs_enough_rows()
    {
        double[] others = [.. new double[197], 5, 5, 9];
        var attack = new MembershipAttack([0, 5, 6, 10], others);

        // Two false positives are allowed, but the tie at 5 would make three.
        Assert.Equal(0.5, attack.TruePositiveRate(0.01)!.Value.Value);
        Assert.Null(attack.TruePositiveRate(0.001));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 0)]
    [InlineData(3, 1e-5)]
    public void The_bound_approaches_the_epsilon_of_randomized_response_from_below(
        double epsilon,
        double delta
    )
    {
        // No ε-private mechanism reveals more, and its many ties must not be broken by membership.
        var truthful = 1 / (1 + Math.Exp(-epsilon));
        List<double> bounds =
        [
            .. Enumerable
                .Range(0, 40)
                .Select(seed =>
                    new MembershipAttack(
                        Draw(3_000, () => _random.NextDouble() < truthful ? 1 : 0),
                        Draw(1_000, () => _random.NextDouble() < truthful ? 0 : 1)
                    ).EpsilonLowerBound(delta, seed)
                ),
        ];

        Assert.InRange(bounds.Count(bound => bound > epsilon), 0, 1);
        Assert.InRange(bounds.Average(), 0.7 * epsilon, epsilon + 0.01);
    }

    [Fact]
    public void A_larger_delta_explains_correct_guesses_away()
    {
        var perfect = new MembershipAttack(Uniform(100, 1), Uniform(100, 0));

        // With four tests, 100 correct guesses refute any success rate below (0.01 / 4)^(1/100).
        var rate = Math.Pow(0.01 / 4, 0.01);
        Assert.Equal(Math.Log(rate / (1 - rate)), perfect.EpsilonLowerBound(0, 1), 1e-3);
        Assert.Equal(0, perfect.EpsilonLowerBound(0.01, 1));
    }

    [Fact]
    public void Shadow_models_find_members_whose_losses_are_hidden_by_the_rows_difficulty()
    {
        var difficulty = Draw(400, () => 50 * _random.NextDouble());
        List<bool[]> trained =
        [
            .. Enumerable
                .Range(0, 8)
                .Select(model => difficulty.Select((_, row) => (row + model) % 2 == 0).ToArray()),
        ];
        var observed = Observe([.. difficulty.Select((_, row) => row < 200)]);

        var ratios = LikelihoodRatios.Compute(observed, trained.ConvertAll(Observe), trained);

        Assert.InRange(
            new MembershipAttack(observed[..200], observed[200..]).Auc().Value,
            0.4,
            0.6
        );
        Assert.InRange(new MembershipAttack(ratios[..200], ratios[200..]).Auc().Value, 0.97, 1);

        double[] Observe(bool[] isMember) =>
            [
                .. difficulty.Select(
                    (each, row) => each + (isMember[row] ? 1 : 0) + _random.NextDouble()
                ),
            ];
    }

    private double[] Uniform(int count, double shift) =>
        Draw(count, () => shift + _random.NextDouble());

    private static double[] Draw(int count, Func<double> next) =>
        [.. Enumerable.Range(0, count).Select(_ => next())];
}
