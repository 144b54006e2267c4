using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Federated.Core.Tables;
using static OrleansMl.Federated.Tests.CountingFleet;

namespace OrleansMl.Federated.Tests;

/// <summary>Log-normal amounts with the median 33, in declared ranges that are far too wide.</summary>
public sealed class GenerousRangeTests(ITestOutputHelper output)
{
    private const string Private =
        "privacy: { type: central, mechanism: ftrl, epsilon: 8 }\ncohort: { size: 300, sit_out_rounds: 2 }";

    [Theory]
    [InlineData(0, 1e6, 1, 100, false)]
    [InlineData(0, 1e6, 1, 20, true)]
    [InlineData(-1e9, 1e9, 1, 100, false)]
    [InlineData(-1e6, 1e3, -1, 100, true)]
    public void Exact_statistics_describe_the_values(
        double min,
        double max,
        int sign,
        int devices,
        bool areOld
    )
    {
        var amounts = Amounts(new(1), devices, sign);
        var spec = Job($"statistics: {{ columns: [{{ name: amount, min: {min}, max: {max} }}] }}");

        var column = Count(spec, amounts.Select(Rows), areOld).Statistics.Columns[0];

        var pooled = amounts.SelectMany(own => own).Order().ToList();
        var mean = pooled.Average();
        Assert.Equal(mean, column.Mean!.Value, tolerance: 0.01);
        Assert.Equal(
            1,
            column.StandardDeviation!.Value
                / Math.Sqrt(pooled.Average(x => (x - mean) * (x - mean))),
            tolerance: 0.01
        );
        foreach (var (name, estimate) in column.Quantiles)
        {
            var truth = pooled[pooled.Count * int.Parse(name[1..], provider: null) / 100];
            output.WriteLine($"{name}: {estimate} for {truth}");
            Assert.InRange(truth, column.Intervals[name].Low, column.Intervals[name].High);
            Assert.InRange(estimate / truth, 0.4, 1.8);
        }
    }

    [Theory]
    [InlineData(0, 1e6, "", 100, 8)]
    [InlineData(-1e6, 1e6, "", 10, 6)]
    [InlineData(0, 1e6, "", 4, 4)]
    [InlineData(0, 1e6, Private, 300, 3)]
    [InlineData(-1e6, 1e6, Private, 300, 3)]
    public void A_model_gets_its_knots_among_the_values(
        double min,
        double max,
        string keys,
        int devices,
        int knots
    )
    {
        var spec = Features(min, max, keys);
        var found = Enumerable
            .Range(0, 10)
            .Select(seed =>
            {
                var random = new Random(seed);
                var statistics = Count(
                    spec,
                    Amounts(random, devices, 1).Select(Rows),
                    random: random
                ).Statistics;
                var number = (NumberTransform)Plan(spec, statistics).Inputs[0].Transform;
                var raw = number
                    .Ramps!.Knots.Select(knot => number.Shift + (number.Scale * knot))
                    .ToList();
                output.WriteLine(string.Join(" ", raw.Select(knot => $"{knot:G3}")));
                return raw.Count(knot => knot is > 2 and < 500);
            });

        Assert.InRange(found.Min(), knots, 20);
    }

    [Theory]
    [InlineData("")]
    [InlineData(Private)]
    public void Devices_scale_their_errors_by_the_targets_values(string keys)
    {
        var spec = Features(0, 1e6, keys + "\nevaluation: { source: devices }");
        var random = new Random(1);
        var statistics = Count(
            spec,
            Amounts(random, 300, 1).Select(Rows),
            random: random
        ).Statistics;

        var evaluation = DeclaredModels.NarrowEvaluation(spec, statistics).Evaluation!;

        Assert.InRange(evaluation.TargetMax!.Value, 400, 3_000);
    }

    [Theory]
    [InlineData(200)]
    [InlineData(1_000)]
    [InlineData(1e6)]
    public void A_private_target_that_is_mostly_zero_gets_the_scale_of_its_tail(double max)
    {
        var spec = Features(0, max, Private);
        foreach (var seed in Enumerable.Range(0, 10))
        {
            var random = new Random(seed);
            var devices = Amounts(random, 1_000, 1)
                .Select(own => Rows([.. own.Select(x => random.Next(10) == 0 ? x : 0)]));

            var head = Plan(spec, Count(spec, devices, random: random).Statistics).Heads[0];

            // The standard deviation is 28.
            output.WriteLine($"{head.TargetShift} {head.TargetScale}");
            Assert.InRange(head.TargetScale, 10, 60);
        }
    }

    private static FederatedSpec Features(double min, double max, string keys) =>
        Job(
            $$"""
            model:
              input_features: [{ name: amount, type: number, min: {{min}}, max: {{max}} }]
              output_features: [{ name: y, type: number, min: {{min}}, max: {{max}} }]
            stop: { rounds: 20 }
            {{keys}}
            """
        );

    private static ModelPlan Plan(FederatedSpec spec, FederatedStatistics statistics) =>
        PlanFile.Read(
            DeclaredModels
                .Create(TableFeatures.Of(spec.Model)!, statistics, spec.Cohort.Quorum)
                .Plan
        );

    private static List<double[]> Amounts(Random random, int devices, int sign) =>
        [
            .. Enumerable
                .Range(0, devices)
                .Select(_ =>
                    Enumerable
                        .Range(0, 10)
                        .Select(_ => sign * 33 * Math.Exp(Normal(random)))
                        .ToArray()
                ),
        ];

    private static object?[][] Rows(double[] amounts) =>
        [.. amounts.Select(amount => new object?[] { amount, amount })];
}
