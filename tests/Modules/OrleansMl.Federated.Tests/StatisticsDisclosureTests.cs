using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Federated.Core.Tables;
using static OrleansMl.Federated.Tests.CountingFleet;

namespace OrleansMl.Federated.Tests;

/// <summary>Statistics without noise show nothing that fewer than five devices contributed.</summary>
public sealed class StatisticsDisclosureTests
{
    private static readonly FederatedSpec Spec = Job(
        """
        model:
          input_features:
            - { name: age, type: number, min: 0, max: 200 }
            - { name: plan, type: category, values: [free, plus, pro] }
          output_features: [{ name: y, type: binary }]
        stop: { rounds: 1 }
        """
    );

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Every_bin_of_any_fleet_has_five_devices(bool areOld)
    {
        var shown = 0;
        foreach (var seed in Enumerable.Range(0, 60))
        {
            var random = new Random(seed);
            var devices = Enumerable
                .Range(0, random.Next(2, 60))
                .Select(_ =>
                {
                    var age = Math.Round(40 * Math.Exp(0.4 * Normal(random)));
                    var rows = (int)Math.Ceiling(Math.Exp(seed % 3 * (1 + Normal(random))));
                    return Enumerable
                        .Range(0, rows)
                        .Select(row => age + (seed % 2 * (row % 7)))
                        .ToArray();
                })
                .ToList();

            var column = Count(Spec, devices.Select(ages => Rows(ages)), areOld).Statistics.Columns[
                0
            ];

            foreach (var bin in column.Histogram.Where(bin => bin.Count > 0))
            {
                var inside = devices.ConvertAll(ages =>
                    ages.Count(age => age >= bin.Min && (age < bin.Max || bin.Max == 200))
                );
                Assert.Equal(inside.Sum(), bin.Count);
                Assert.InRange(inside.Count(count => count > 0), 5, devices.Count);
                shown++;
            }
        }
        Assert.InRange(shown, 120, int.MaxValue);
    }

    // The model's plan and the synthetic rows are functions of the statistics, so they are covered too.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void One_person_with_many_rows_cannot_be_read_or_found_by_subtraction(bool areOld)
    {
        var others = Enumerable
            .Range(0, 60)
            .Select(i => Rows(Enumerable.Repeat(20.0 + (i % 30), 10), i % 2 == 0 ? "free" : "plus"))
            .ToList();

        var views = (
            (List<(double? Age, string? Plan)>)[(120, "pro"), (180, null), (300, "gold")]
        ).ConvertAll(secret =>
        {
            var own = Enumerable.Repeat<object?[]>([secret.Age, secret.Plan, "true"], 40).ToArray();
            var (statistics, notes) = Count(Spec, [.. others, own], areOld);
            var (age, plan) = (statistics.Columns[0], statistics.Columns[1]);

            Assert.Equal([320, 320, 0], plan.Counts);
            Assert.Equal(statistics.Examples, plan.Counts.Sum() + plan.Missing + plan.Other);
            Assert.InRange(age.Histogram[^1].Min, 20, 50);
            return JsonSerializer.Serialize(
                new
                {
                    plan,
                    age.Histogram,
                    age.OutOfRange,
                    notes,
                },
                ContractsJson.Options
            );
        });

        Assert.Single(views.Distinct());
    }

    [Fact]
    public void A_category_of_five_small_devices_is_shown_among_large_ones()
    {
        var devices = Enumerable
            .Range(0, 30)
            .Select(i => Rows(new double[i < 5 ? 1 : 20 * i], i < 5 ? "pro" : "free"));

        Assert.Equal([8_500, 0, 5], Count(Spec, devices).Statistics.Columns[1].Counts);
    }

    [Fact]
    public void A_number_that_four_devices_have_has_no_mean_and_does_not_shape_the_model()
    {
        var plans = ((double[])[31, 77]).Select(age =>
        {
            var devices = Enumerable
                .Range(0, 30)
                .Select(i =>
                    Enumerable.Repeat<object?[]>([i < 4 ? age : null, "free", "true"], 9).ToArray()
                );
            var statistics = Count(Spec, devices).Statistics;

            Assert.True(
                statistics.Columns[0]
                    is { Mean: null, Histogram: [], Quantiles.Count: 0, Missing: 270 }
            );
            return JsonSerializer.Serialize(
                DeclaredModels.Create(TableFeatures.Of(Spec.Model)!, statistics, 30)
            );
        });

        Assert.Single(plans.Distinct());
    }

    [Theory]
    [InlineData(4, false)]
    [InlineData(10, true)]
    public void A_confusion_matrix_needs_five_devices_in_every_cell(int mistaken, bool isShown)
    {
        var plan = MeasurementPlans.ForEvaluation(
            Job("evaluation: {source: devices}\nmodel: {start: churn}\nstop: {rounds: 0}"),
            new()
            {
                Output = "p",
                Classes = ["no", "yes"],
                Bins = 32,
                Threshold = 0.5,
                Max = 36,
            }
        );
        var devices = Enumerable
            .Range(0, 40)
            .Select(i => Enumerable.Repeat(i < mistaken ? 0.0 : 1, 25).ToArray());

        var scores = MeasuredEvaluation
            .Compute(Sum(plan, devices, (sums, target) => sums.AddOutputs(
                        target,
                        [
                            [0.9],
                        ]
                    )))
            .Own;

        Assert.Equal(isShown, scores.ConfusionMatrix.Count > 0);
        Assert.Equal(1 - (mistaken / 40.0), scores.Metrics["accuracy"], precision: 9);
    }

    private static object?[][] Rows(IEnumerable<double> ages, string plan = "free") =>
        [.. ages.Select(age => new object?[] { age, plan, "true" })];
}
