using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated.Configuration;
using OrleansMl.Core.Federated.Privacy;

namespace OrleansMl.Core.Tests.Federated.Privacy;

public sealed class QuorumSamplingTests
{
    [Theory]
    // Of the four cohorts with at least two of three devices, two consist of the given device and one other.
    [InlineData(3, 0.5, 2, 0.5)]
    [InlineData(3, 0.5, 3, 1)]
    // From scipy.stats.binom.
    [InlineData(1_000, 0.1, 100, 0.008151988199)]
    public void The_probability_that_one_device_completes_the_quorum_is_exact(
        int population,
        double rate,
        int quorum,
        double expected
    ) =>
        Assert.Equal(
            expected,
            QuorumSampling.GetUnamplifiedProbability(population, rate, quorum),
            1e-8
        );

    [Theory]
    [InlineData("rdp")]
    [InlineData("pld")]
    public void A_quorum_near_the_cohort_size_raises_epsilon_and_ends_the_job_earlier(
        string accountant
    )
    {
        var spec = Job(accountant, quorum: 100);

        var spent = FederatedPlanner.Spend(spec, null, 100, population: 1_000);

        // Numerical integration gives a worst-case ε of 11.79. Without the quorum, the accountants report at most 8.92.
        Assert.InRange(spent.Epsilon, 11.79, 13.3);
        Assert.InRange(FederatedPlanner.CountAffordable(spec, null, 100, 1_000), 1, 50);
    }

    [Fact]
    public void A_quorum_far_below_the_cohort_size_costs_nothing()
    {
        var spec = Job("rdp", quorum: 30);

        Assert.Equal(
            FederatedPlanner.Spend(spec, null, 100).Epsilon,
            FederatedPlanner.Spend(spec, null, 100, population: 1_000).Epsilon,
            1e-6
        );
    }

    private static FederatedSpec Job(string accountant, int quorum) =>
        FederatedDocument
            .Parse("name: phones\nmodel: {start: fashion}\nstop: {rounds: 100}\n")
            .Resolve(null, null, "") with
        {
            Cohort = new CohortSpec
            {
                Selection = CohortSelection.Poisson,
                Rate = 0.1,
                Size = 100,
                Quorum = quorum,
            },
            Privacy = new PrivacySpec
            {
                Type = PrivacyKind.Central,
                Epsilon = 9,
                Delta = 1e-6,
                Noise = 1,
                Accountant = accountant,
            },
        };
}
