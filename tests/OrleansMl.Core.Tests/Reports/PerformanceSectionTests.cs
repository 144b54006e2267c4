using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Reports.Performance;
using OrleansMl.Core.Reports.Performance.Slices;
using OrleansMl.Core.Tests.Monitoring;
using OrleansMl.Core.Training.Metrics.Intervals;

namespace OrleansMl.Core.Tests.Reports;

public sealed class PerformanceSectionTests
{
    private const int Rows = 2_000;
    private static readonly string[] Regions = ["north", "south", "east", "o'west"];

    [Fact]
    public void A_planted_slice_of_two_columns_is_found_and_nothing_else()
    {
        var (rows, random) = Table(seed: 1);
        var isPlanted = (int row) =>
            rows.Columns[0].Texts![row] == "o'west" && rows.Columns[1].Integers![row] >= 7;

        var (section, findings) = Classify(rows, random, (row, p) => isPlanted(row) ? 1 - p : p);

        var slice = Assert.Single(section.Tables.Single(table => table.Name == "weak_slices").Rows);
        Assert.Equal("region = 'o''west' and visits >= 7", slice[0].Text);
        Assert.Equal(Enumerable.Range(0, Rows).Count(isPlanted), slice[1].Number);
        Assert.Contains(findings, finding =>
            finding is { Code: "weak_slice", Severity: FindingSeverity.Warning }
        );
    }

    [Fact]
    public void Sound_models_whose_errors_are_noise_get_no_finding()
    {
        for (var seed = 0; seed < 10; seed++)
        {
            var (rows, random) = Table(seed);

            Assert.Empty(Classify(rows, random, (_, p) => p).Findings);
            Assert.Empty(
                Regress(rows, random, _ => Math.Tan((random.NextDouble() - 0.5) * 3)).Findings
            );
        }
    }

    [Fact]
    public void A_regression_is_weak_where_a_value_is_missing_and_biased_if_its_residuals_have_one_sign()
    {
        var (rows, random) = Table(seed: 2);

        var (section, findings) = Regress(rows, random, row =>
            random.NextDouble() * (double.IsNaN(rows.Columns[2].Numbers![row]) ? 5 : 1)
        );

        Assert.Equal(
            "\"net income\" is null",
            section.Tables.Single(table => table.Name == "weak_slices").Rows[0][0].Text
        );
        Assert.Contains(findings, finding =>
            finding.Message == "The predictions are systematically too low."
        );
    }

    [Fact]
    public void Entities_with_many_similar_rows_are_not_mistaken_for_weak_slices()
    {
        var (rows, random) = Table(seed: 3);
        var entity = Enumerable.Range(0, Rows).Select(row => (double)(row / 40)).ToArray();
        var isHard = Enumerable
            .Range(0, Rows / 40)
            .Select(_ => random.NextDouble() < 0.2)
            .ToArray();
        var errors = Array.ConvertAll(entity, id => isHard[(int)id] ? 1.0 : 0);
        var search = new SliceSearch([
            BinnedColumn.ForSlices(rows.Schema[2], new ColumnBatch { Numbers = entity }, Rows)!,
        ]);

        Assert.NotEmpty(
            search.Find(errors, RowDependence.None, TestContext.Current.CancellationToken)
        );
        Assert.Empty(
            search.Find(
                errors,
                new RowDependence { Groups = entity },
                TestContext.Current.CancellationToken
            )
        );
    }

    [Fact]
    public void Errors_that_are_mostly_zero_do_not_make_slices_of_noise()
    {
        var (rows, random) = Table(seed: 6);
        var search = new SliceSearch([
            .. rows.Schema.Zip(rows.Columns, (column, values) =>
                BinnedColumn.ForSlices(column, values, Rows)!
            ),
        ]);

        var found = Enumerable
            .Range(0, 100)
            .Sum(_ =>
            {
                double[] errors =
                [
                    .. rows.RowNumbers.Select(_ => random.Next(50) == 0 ? random.NextDouble() : 0),
                ];
                return search
                    .Find(errors, RowDependence.None, TestContext.Current.CancellationToken)
                    .Count;
            });

        Assert.InRange(found, 0, 2);
    }

    [Fact]
    public void A_column_whose_values_repeat_in_a_cycle_can_be_sliced_by_each_value()
    {
        const int Count = 10_000;
        var weekdays = BinnedColumn.ForSlices(
            new DatasetColumn { Name = "weekday", Kind = ColumnKind.Number },
            new ColumnBatch
            {
                Numbers = [.. Enumerable.Range(0, Count).Select(row => (double)(row % 5))],
            },
            Count
        )!;

        Assert.Equal(5, weekdays.ValueBins);
    }

    [Fact]
    public void The_exact_test_is_the_hypergeometric_tail()
    {
        var errors = Enumerable.Range(0, 500).Select(row => row < 60 ? 1.0 : 0).ToArray();

        var evidence = new SliceTest(errors, [.. Enumerable.Range(0, 500)]).Evidence(40, 17);

        // -ln P(X ≥ 17) for 40 draws from 500 rows with 60 errors, summed with exact integers.
        Assert.Equal(15.12841164, evidence, 6);
    }

    [Theory]
    [InlineData("overconfident", "miscalibrated")]
    [InlineData("constant", "no_better_than_baseline,class_never_predicted")]
    public void A_faulty_classifier_gets_its_finding(string fault, string codes)
    {
        var (rows, random) = Table(seed: 4);

        var (_, findings) = Classify(rows, random, (_, p) =>
            fault == "constant" ? 0.49 : Math.Clamp((3 * p) - 1, 0.001, 0.999)
        );

        Assert.Equal(codes.Split(','), findings.Select(finding => finding.Code));
    }

    [Theory]
    [InlineData(0.49, "Lower")]
    [InlineData(0.51, "Raise")]
    public void The_advice_moves_the_threshold_towards_the_class_that_is_never_predicted(
        double probability,
        string advice
    )
    {
        var (rows, random) = Table(seed: 4);

        var (_, findings) = Classify(rows, random, (_, _) => probability);

        Assert.StartsWith(
            advice,
            findings.Single(finding => finding.Code == "class_never_predicted").Advice,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Probabilities_that_are_all_too_high_point_to_the_class_frequencies()
    {
        var (rows, random) = Table(seed: 4);

        var (_, findings) = Classify(rows, random, (_, p) => p + ((1 - p) * 0.3));

        Assert.Contains(
            "frequencies of the classes",
            findings.Single(finding => finding.Code == "miscalibrated").Advice
        );
    }

    [Fact]
    public void A_named_column_gets_scores_per_group_and_its_weak_group_a_finding()
    {
        var (rows, random) = Table(seed: 5);

        var (section, findings) = Classify(rows, random, (row, p) =>
            rows.Columns[0].Texts![row] == "east" ? 1 - p : p
        );

        var groups = section.Tables.Single(table => table.Name == "groups_region").Rows;
        Assert.Equal(Rows, groups.Sum(group => group[1].Number));
        Assert.Equal(
            groups.Single(group => group[0].Text == "east")[2].Number!.Value,
            section.Metrics.Single(metric => metric.Name == "worst_accuracy_by_region").Value
        );
        var table = section.Tables.Single(each => each.Name == "groups_region");
        foreach (var rate in "recall false_positive_rate predicted_positive_rate".Split(' '))
        {
            var index = table.Columns.ToList().IndexOf(rate);
            var rates = groups.Select(group => group[index].Number!.Value).ToList();
            Assert.Equal(
                rates.Max() - rates.Min(),
                section.Metrics.Single(metric => metric.Name == $"{rate}_gap_by_region").Value
            );
        }
        Assert.Contains("'east'", findings.Single(finding => finding.Code == "weak_group").Message);
    }

    private static (ReportRows Rows, Random Random) Table(int seed)
    {
        var random = new Random(seed);
        var all = Enumerable.Range(0, Rows);
        var rows = new ReportRows
        {
            Schema =
            [
                new() { Name = "region", Kind = ColumnKind.Text },
                new() { Name = "visits", Kind = ColumnKind.Integer },
                new() { Name = "net income", Kind = ColumnKind.Number },
            ],
            Columns =
            [
                new() { Texts = [.. all.Select(_ => Regions[random.Next(Regions.Length)])] },
                new() { Integers = [.. all.Select(_ => random.NextInt64(10))] },
                new()
                {
                    Numbers =
                    [
                        .. all.Select(_ =>
                            random.Next(10) == 0 ? double.NaN : random.NextDouble() * 1e5
                        ),
                    ],
                },
            ],
            Targets = [],
            RowNumbers = [.. all.Select(row => (long)row)],
        };
        return (rows, random);
    }

    /// <summary>Draws each label from a true probability, which <paramref name="predict"/> may distort.</summary>
    private static (ReportSection Section, IReadOnlyList<ReportFinding> Findings) Classify(
        ReportRows rows,
        Random random,
        Func<int, double, double> predict
    )
    {
        var truth = Enumerable.Range(0, Rows).Select(_ => random.NextDouble()).ToArray();
        var predicted = truth.Select((p, row) => predict(row, p)).ToArray();
        return Write(
            rows with
            {
                Targets = Array.ConvertAll(truth, p => random.NextDouble() < p ? 1.0 : 0),
            },
            new(
                Array.ConvertAll(predicted, p => p > 0.5 ? 1.0 : 0),
                [.. predicted.SelectMany(p => new[] { 1 - p, p })],
                2
            )
        );
    }

    private static (ReportSection Section, IReadOnlyList<ReportFinding> Findings) Regress(
        ReportRows rows,
        Random random,
        Func<int, double> residual
    )
    {
        var predicted = Enumerable.Range(0, Rows).Select(_ => random.NextDouble() * 100).ToArray();
        return Write(
            rows with
            {
                Targets = [.. predicted.Select((value, row) => value + residual(row))],
            },
            new(predicted, null, 0)
        );
    }

    private static (ReportSection Section, IReadOnlyList<ReportFinding> Findings) Write(
        ReportRows rows,
        ReportPredictions predictions
    )
    {
        var writer = new SectionWriter(ReportSections.Performance);
        new PerformanceSection().Write(
            new ReportContext
            {
                Version = WatchWorld.Version,
                Model = null!,
                Options = new() { Model = "m", Groups = ["region"] },
                Features = rows.Schema,
                Label = "y",
                Classes = predictions.ClassCount > 0 ? ["no", "yes"] : [],
                PositiveClass = predictions.ClassCount > 0 ? 1 : null,
                Evaluated = rows,
                Predictions = predictions,
            },
            writer
        );
        return (writer.Build(), writer.Findings);
    }
}
