using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Aggregation;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Privacy;

namespace OrleansMl.Federated.Tests.Privacy;

public sealed class CorrelatedNoiseTests
{
    /// <summary>The matrix for a separation of 400 in McMahan, Xu and Zhang 2024.</summary>
    private static readonly NoiseCorrelation Published = new()
    {
        Decays = [0.9999999999921251, 0.9944453083640997, 0.8985923474607591, 0.4912001418098778],
        Scales =
        [
            0.0070314825502323835,
            0.10613806907600574,
            0.1898159060327625,
            0.1966594748073734,
        ],
    };

    // The sensitivity is from the dense matrix in SciPy, and epsilon from the PLDAccountant of dp_accounting 0.6.0.
    [Theory]
    [InlineData(1_280, 320, 7.379, 1e-10, 0, 3.4211)]
    [InlineData(2_350, 470, 7.379, 1e-10, 0, 3.9045)]
    [InlineData(200, 10, 5, 1e-5, 0, 21.1863)]
    [InlineData(100, 25, 4, 1e-6, 10, 6.664)]
    [InlineData(50, 1, 30, 1e-5, 0, 6.2563)]
    public void Epsilon_agrees_with_dp_accounting(
        int rounds,
        int separation,
        double noise,
        double delta,
        int evaluations,
        double expected
    )
    {
        var job = Job(rounds, sitOut: 1);
        job = job with
        {
            Cohort = job.Cohort with { SitOutRounds = separation - 1 },
            Privacy = job.Privacy! with { Correlation = Published, Noise = noise, Delta = delta },
        };

        var half = FederatedPlanner.ComputePrivacySpent(
            job,
            null,
            rounds / 2,
            measurements: evaluations
        );
        var spent = FederatedPlanner.ComputePrivacySpent(job, half, rounds / 2);

        Assert.InRange(spent.Epsilon / expected, 0.999, 1.005);
    }

    [Fact]
    public void No_pattern_of_participation_exceeds_the_sensitivity()
    {
        const int Rounds = 14;
        const int Separation = 3;
        var matrix = CorrelatedNoise.Optimize(Rounds, Separation);

        var worst = Enumerable
            .Range(0, 1 << Rounds)
            .Where(pattern => (pattern & ((pattern >> 1) | (pattern >> 2))) == 0)
            .Max(pattern =>
                Multiply(
                        matrix,
                        [
                            .. Enumerable
                                .Range(0, Rounds)
                                .Select(round => (double)((pattern >> round) & 1)),
                        ]
                    )
                    .Sum(value => value * value)
            );

        Assert.Equal(
            Math.Sqrt(worst),
            CorrelatedNoise.Sensitivity(matrix, Rounds, Separation),
            1e-9
        );
    }

    [Fact]
    public void The_optimized_matrix_is_about_as_accurate_as_the_published_one() =>
        Assert.InRange(
            Math.Sqrt(
                CorrelatedNoise.Error(CorrelatedNoise.Optimize(2_000, 400), 2_000, 400)
                    / CorrelatedNoise.Error(Published, 2_000, 400)
            ),
            0.9,
            1.02
        );

    [Fact]
    public void The_added_noise_is_independent_once_it_is_multiplied_by_the_matrix()
    {
        const int Weights = 20_000;
        const int Rounds = 6;
        const double Deviation = 1e6;
        var noise = new CorrelatedSumNoise(Published, Deviation, ExtraBits: 0);
        var buffers = new double[Weights * Published.Decays.Count];
        var sums = Enumerable.Range(0, Rounds).Select(_ => new long[Weights]).ToList();
        sums.ForEach(sum => noise.Add(sum, buffers));

        var series = Enumerable
            .Range(0, Weights)
            .Select(i => Multiply(Published, [.. sums.Select(sum => sum[i] / Deviation)]))
            .ToList();

        // The standard error is at most 0.01.
        for (var a = 0; a < Rounds; a++)
        for (var b = 0; b <= a; b++)
            Assert.Equal(a == b ? 1 : 0, series.Average(each => each[a] * each[b]), 0.06);
    }

    [Fact]
    public void The_calibrated_noise_affords_exactly_the_rounds_and_their_evaluations()
    {
        var job = FederatedPlanner.FindNoise(
            Job(100, sitOut: 20, "evaluation: {source: devices, every: 25}")
        );

        Assert.Equal(100, FederatedPlanner.CountAffordable(job, null, 200));
        Assert.InRange(
            FederatedPlanner.ComputePrivacySpent(job, null, 100, measurements: 4).Epsilon,
            7.9,
            8
        );
    }

    private static double[] Multiply(NoiseCorrelation matrix, double[] values) =>
        [
            .. values.Select(
                (value, round) =>
                    value
                    + Enumerable
                        .Range(0, round)
                        .Sum(earlier =>
                            values[earlier]
                            * matrix
                                .Scales.Zip(matrix.Decays, (scale, decay) =>
                                    scale * Math.Pow(decay, round - earlier - 1)
                                )
                                .Sum()
                        )
            ),
        ];

    private static FederatedSpec Job(int rounds, int sitOut, string more = "") =>
        FederatedDocument
            .Parse(
                $$"""
                name: phones
                model: {start: fashion}
                stop: {rounds: {{rounds}}}
                cohort: {sit_out_rounds: {{sitOut}}}
                privacy: {type: central, mechanism: ftrl, epsilon: 8, clip: 1}
                {{more}}
                """
            )
            .Resolve(null, null, "");
}
