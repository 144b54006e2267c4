using System.Globalization;
using System.Text;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Validation;
using OrleansMl.Data.Datasets;
using OrleansMl.Data.Tests.Datasets;
using OrleansMl.Services.Validation;
using OrleansMl.TestSupport.Datasets;

namespace OrleansMl.Data.Tests.Validation;

public sealed class DataValidationTests : IDisposable
{
    private readonly Import _import = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static TheoryData<string> Faults => [.. PlantedFaults.Names];

    public void Dispose() => _import.Dispose();

    [Fact]
    public async Task Rows_like_the_earlier_ones_raise_no_alarm()
    {
        for (var seed = 0; seed < 20; seed++)
        {
            // Vary the row count, since small samples are noisier.
            var report = await CheckAsync(Orders(800, seed), Orders(60 + (seed * 100), seed + 100));
            Assert.Equal([], report.Anomalies.Select(anomaly => anomaly.Text));
        }
    }

    [Theory]
    [MemberData(nameof(Faults))]
    public async Task Each_anomaly_is_named(string fault)
    {
        var faults = new PlantedFaults(Orders(400, 1).Split('\n'));
        for (var seed = 0; seed < 5; seed++)
        {
            var (csv, columns) = faults.Plant(fault, seed)!.Value;
            var report = await CheckAsync(Orders(800, 2), csv);
            Assert.True(report.IsBlocked, $"{fault} of {columns[0]}");
            Assert.Contains(report.Anomalies, anomaly =>
                fault == PlantedFaults.Twice
                    ? anomaly.Kind is AnomalyKind.RepeatedRows
                    : columns.Any(column => anomaly.Text.Contains($"'{column}'"))
            );
        }
    }

    [Fact]
    public async Task Category_frequencies_have_the_published_distances()
    {
        var report = await CheckAsync(
            Letters(("a", 5), ("b", 3), ("c", 2)),
            Letters(("a", 4), ("b", 3), ("c", 2), ("d", 1))
        );

        var distance = Assert.Single(report.Columns);
        Assert.Equal(0.1, distance.LInfinity, 1e-9);
        Assert.Equal(0.05401577307, distance.JensenShannonDivergence, 1e-9);

        static string Letters(params (string Letter, int Tenths)[] shares) =>
            "letter\n"
            + string.Concat(
                shares.Select(share =>
                    string.Concat(Enumerable.Repeat($"{share.Letter}\n", share.Tenths * 10))
                )
            );
    }

    [Fact]
    public async Task A_strict_bound_holds_for_each_row_and_names_the_line()
    {
        var rows = Orders(300, 3).Split('\n');
        rows[7] = "2025-03-01,Hawk,99,100,2.5,false";
        var bounds = new ColumnExpectation { Most = 60, Strict = true };
        var loose = await CheckAsync(Orders(800, 2), string.Join('\n', rows));
        var report = await CheckAsync(
            Orders(800, 2),
            string.Join('\n', rows),
            new DataExpectations
            {
                Columns = new Dictionary<string, ColumnExpectation>
                {
                    ["weight"] = bounds,
                    ["carrier"] = new() { Values = ["Kite", "Rapid", "Post"], Strict = true },
                },
                Warn = [AnomalyKind.Range],
            }
        );

        Assert.Empty(loose.Anomalies);
        Assert.Equal(
            [(AnomalyKind.UnknownValues, true), (AnomalyKind.Range, false)],
            report.Anomalies.Select(anomaly => (anomaly.Kind, anomaly.Blocks))
        );
        Assert.Equal("Hawk (rows.csv, line 8)", Assert.Single(report.Anomalies[0].Examples));
        Assert.Equal("99 (rows.csv, line 8)", Assert.Single(report.Anomalies[1].Examples));
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData(-1_000.0, false)]
    public async Task One_negative_placeholder_in_a_non_negative_column_is_reported_unless_it_is_allowed(
        double? least,
        bool isNamed
    )
    {
        var report = await CheckAsync(
            Grams(300, 1),
            $"{Grams(70, 2)}\n-999",
            new DataExpectations
            {
                Columns = new Dictionary<string, ColumnExpectation>
                {
                    ["grams"] = new() { Least = least },
                },
            }
        );

        Assert.Equal(
            isNamed ? ["-999 (rows.csv, line 72)"] : [],
            report.Anomalies.SelectMany(anomaly => anomaly.Examples)
        );

        static string Grams(int rows, int seed)
        {
            var random = new Random(seed);
            return $"grams\n{string.Join('\n', Enumerable.Range(0, rows).Select(_ => random.Next(2_700, 6_300)))}";
        }
    }

    [Fact]
    public async Task Missing_new_and_retyped_columns_are_reported()
    {
        var report = await CheckAsync(
            "size,shape,old\n"
                + string.Concat(Enumerable.Range(0, 100).Select(i => $"{i}.5,r,1\n")),
            "size,shape,new\n"
                + string.Concat(Enumerable.Range(0, 100).Select(i => $"{i} kg x,r,1\n"))
        );

        Assert.Equal(
            [
                (AnomalyKind.Kind, "size", true),
                (AnomalyKind.MissingColumn, "old", true),
                (AnomalyKind.NewColumn, "new", false),
            ],
            report.Anomalies.Select(a => (a.Kind, a.Column!, a.Blocks))
        );
    }

    [Fact]
    public async Task Expectations_inferred_from_rows_accept_those_rows_and_report_an_unknown_column()
    {
        var result = await _import.RunAsync(_import.File("rows.csv", Orders(800, 2)));
        var text = await Validation().DescribeAsync(Import.Commit(result), Cancel);

        Assert.True(
            DataExpectations.TryParse(text, out var expected, out var errors),
            string.Join('\n', errors)
        );
        Assert.Equal(["Kite", "Post", "Rapid"], expected.Columns["carrier"].Values.Order());
        Assert.Empty((await CheckAsync(Orders(800, 2), Orders(200, 4), expected)).Anomalies);

        var error = await Assert.ThrowsAsync<InvalidInputException>(() =>
            CheckAsync(
                Orders(100, 2),
                Orders(100, 3),
                new DataExpectations
                {
                    Columns = new Dictionary<string, ColumnExpectation> { ["wieght"] = new() },
                }
            )
        );
        Assert.Contains("did you mean 'weight'", error.Message);
    }

    [Fact]
    public async Task In_a_growing_table_only_naturally_trending_columns_may_drift()
    {
        // A later month, whose dates and order numbers continue the sequence.
        string Rows(int first, double price) =>
            "number,day,price\n"
            + string.Concat(
                Enumerable
                    .Range(first, 400)
                    .Select(i =>
                        string.Create(
                            CultureInfo.InvariantCulture,
                            $"{i},{new DateTime(2025, 1, 1).AddHours(i):yyyy-MM-dd},{(i * 7919 % 100) + price}.5\n"
                        )
                    )
            );

        Assert.Empty((await CheckAsync(Rows(0, 10), Rows(400, 10))).Anomalies);
        var report = await CheckAsync(Rows(0, 10), Rows(400, 50));
        Assert.Equal("price", Assert.Single(report.Anomalies).Column);
    }

    [Theory]
    [InlineData(150, 300)]
    [InlineData(500, 800)]
    [InlineData(3_000, 9_000)]
    [InlineData(int.MaxValue, 800)]
    [InlineData(int.MaxValue, 30_000)]
    public async Task Unseen_categories_are_normal_in_a_column_with_many_singletons(
        int names,
        int rows
    )
    {
        var random = new Random(names);
        string Customers() =>
            Table("customer,sum", rows, () => $"c{random.Next(names)},{random.Next()}");

        Assert.Equal(
            [],
            (await CheckAsync(Customers(), Customers())).Anomalies.Select(a => a.Text)
        );
    }

    [Fact]
    public async Task A_column_shifted_by_one_row_is_detected_from_its_relation_to_the_other_columns()
    {
        var random = new Random(1);
        var above = 0;
        string Sums(int rows, bool isMoved) =>
            Table(
                $"sum,{string.Join(',', Enumerable.Range(0, 30).Select(i => $"part{i}"))}",
                rows,
                () =>
                {
                    int[] parts = [.. Enumerable.Range(0, 30).Select(_ => random.Next(100))];
                    (var sum, above) = (isMoved ? above : parts.Sum(), parts.Sum());
                    return $"{sum},{string.Join(',', parts)}";
                }
            );

        var anomaly = Assert.Single(
            (await CheckAsync(Sums(400, false), Sums(150, true))).Anomalies
        );

        Assert.Equal("sum", anomaly.Column);
        Assert.EndsWith("Was the column shifted down by one row?", anomaly.Text);
        Assert.Contains("(rows.csv, line ", anomaly.Examples[0]);
    }

    [Fact]
    public async Task Another_unit_is_found_in_a_column_that_is_mostly_zero()
    {
        var random = new Random(2);
        string Refunds(int factor) =>
            Table("refund,order", 2_000, () =>
                $"{(random.Next(25) == 0 ? random.Next(1, 30) * factor : 0)},{random.Next()}"
            );

        var anomaly = Assert.Single((await CheckAsync(Refunds(3), Refunds(1))).Anomalies);

        Assert.Contains("of the values other than 0 are at most", anomaly.Text);
    }

    [Fact]
    public async Task Duplicate_rows_are_not_appended_but_may_replace_the_existing_ones()
    {
        var before = Orders(800, 2);
        var overlapping = $"{Orders(270, 3)}\n{string.Join('\n', before.Split('\n')[^30..])}";

        Assert.Empty((await CheckAsync(before, overlapping)).Anomalies);
        var anomaly = Assert.Single(
            (await CheckAsync(before, overlapping, areAppended: true)).Anomalies
        );
        Assert.StartsWith("30 of 300 rows are already in the dataset", anomaly.Text);
        Assert.Equal("rows.csv, line 272", anomaly.Examples[0]);
    }

    [Theory]
    [InlineData("0", "is 0")]
    [InlineData("", "is missing")]
    public async Task Lost_values_are_detected_among_many_missing_ones_by_their_position(
        string gap,
        string told
    )
    {
        var (random, row) = (new Random(3), 0);
        string Houses(int rows, int lostEach) =>
            Table("garage,garage_area,price", rows, () =>
                $"{++row % 2 == 0},{(row % 2 == 0 && row % lostEach != 0 ? $"{random.Next(10, 60)}" : gap)},{random.Next()}"
            );

        var anomaly = Assert.Single(
            (await CheckAsync(Houses(800, int.MaxValue), Houses(200, 20))).Anomalies
        );

        Assert.StartsWith(
            $"'garage_area' {told} in 55 % of the rows (previously 50 %)",
            anomaly.Text
        );
    }

    [Theory]
    [InlineData(PlantedFaults.Twice, AnomalyKind.RepeatedRows)]
    [InlineData("missing in every eighth row", AnomalyKind.MissingValues)]
    public async Task Forty_rows_of_many_columns_suffice_to_detect_unprecedented_values(
        string fault,
        AnomalyKind kind
    )
    {
        var random = new Random(4);
        var header = string.Join(',', Enumerable.Range(0, 60).Select(i => $"c{i}"));
        string Rows(int rows) =>
            Table(header, rows, () =>
                string.Join(',', Enumerable.Range(0, 60).Select(_ => random.Next()))
            );
        var (csv, _) = new PlantedFaults(Rows(40).Split('\n')).Plant(fault, 1)!.Value;

        Assert.Equal(kind, Assert.Single((await CheckAsync(Rows(120), csv)).Anomalies).Kind);
    }

    [Fact]
    public async Task Numbers_that_are_unique_by_chance_are_not_expected_to_stay_unique()
    {
        var (random, row) = (new Random(5), 0);
        var result = await _import.RunAsync(
            _import.File(
                "rows.csv",
                Table("id,cents", 200, () => $"{++row},{random.Next(10_000_000)}")
            )
        );
        var text = await Validation().DescribeAsync(Import.Commit(result), Cancel);

        Assert.True(DataExpectations.TryParse(text, out var expected, out _));
        Assert.Equal(
            (true, false),
            (expected.Columns["id"].Unique, expected.Columns["cents"].Unique)
        );
    }

    [Theory]
    [InlineData(10)]
    [InlineData(300)]
    public async Task Free_text_and_unique_ids_are_reported_as_unchecked_without_distances(
        int length
    )
    {
        var id = 0;
        string Rows(char letter) =>
            Table("id,text,size", 200, () => $"{++id},{new string(letter, length)} {id},{id % 5}");
        var before = Rows('a');
        id = 40_000;

        var report = await CheckAsync(
            before,
            Rows('b'),
            new DataExpectations
            {
                Columns = new Dictionary<string, ColumnExpectation>
                {
                    ["id"] = new() { Unique = true },
                },
            }
        );

        Assert.Empty(report.Anomalies);
        Assert.Equal(["id", "text"], report.UncheckedColumns);
        Assert.Equal("size", Assert.Single(report.Columns).Column);
    }

    private static string Table(string header, int rows, Func<string> row) =>
        string.Join('\n', Enumerable.Range(0, rows).Select(_ => row()).Prepend(header));

    private async Task<DataReport> CheckAsync(
        string before,
        string rows,
        DataExpectations? expected = null,
        bool areAppended = false
    )
    {
        var old = await _import.RunAsync(_import.File("before.csv", before));
        var news = await _import.RunAsync(_import.File("rows.csv", rows));
        return await Validation()
            .CheckAsync(
                news.Schema,
                news.Shards.GetRanges(),
                areAppended,
                Import.Commit(old),
                expected ?? new DataExpectations(),
                Cancel
            );
    }

    private DataValidation Validation() =>
        new(
            _import.Artifacts,
            new DatasetShards(_import.Artifacts, Options.Create(_import.Options)),
            new NoExpressions()
        );

    /// <summary>Generates orders with correlated columns.</summary>
    private static string Orders(int rows, int seed)
    {
        var random = new Random(seed);
        var text = new StringBuilder("day,carrier,weight,distance,price,late");
        for (var i = 0; i < rows; i++)
        {
            var carrier = random.Next(10) switch
            {
                < 5 => "Kite",
                < 8 => "Rapid",
                _ => "Post",
            };
            var weight = Math.Exp(random.NextDouble() * 4);
            var distance = carrier == "Rapid" ? random.Next(20, 200) : random.Next(100, 900);
            var price = 2 + (weight * 0.3) + (distance * 0.01) + random.NextDouble();
            var late = distance > 500 && random.Next(4) > 0;
            text.Append(
                CultureInfo.InvariantCulture,
                $"\n{new DateTime(2025, 1, 1).AddDays(random.Next(90)):yyyy-MM-dd},{carrier},{weight:0.00},{distance},{price:0.00},{(late ? "true" : "false")}"
            );
        }
        return text.ToString();
    }
}
