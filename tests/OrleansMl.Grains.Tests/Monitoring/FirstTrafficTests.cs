using System.Runtime.InteropServices;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Grains.Tests.Monitoring;

/// <summary>An imported model has no reference rows, so its first sound requests take their place.</summary>
public sealed class FirstTrafficTests
{
    private static readonly Dictionary<
        string,
        Func<WatchedImport.Sale, WatchedImport.Sale>
    > Faults = new()
    {
        ["unit_change price"] = sale => sale with { Price = 100 * sale.Price },
        ["placeholder price"] = sale => sale with { Price = sale.Price < 30 ? -9999 : sale.Price },
        ["missing_values price"] = sale => sale with { Price = float.NaN },
        ["stuck price"] = sale => sale with { Price = 50 },
        ["renamed_categories city"] = sale => sale with { City = sale.City.ToUpperInvariant() },
    };

    private static readonly Func<WatchedImport.Sale, WatchedImport.Sale> Cents = Faults[
        "unit_change price"
    ];

    public static TheoryData<string> Causes => [.. Faults.Keys];

    [Fact]
    public async Task Seasons_raise_no_alert_and_the_history_stays_small_and_keeps_no_buyer()
    {
        var model = new WatchedImport();

        await model.ServeAsync(40);

        Assert.Empty(model.State.Alerts);
        var blocks = Assert.Single(model.State.Histories).Blocks;
        Assert.Equal((0, 32), (blocks[0].Number, blocks.Length));
        Assert.All(blocks, block =>
            Assert.All(MemoryMarshal.Cast<byte, float>(block.Values.Span).ToArray().Chunk(4), row =>
                Assert.True(row[3] < 0)
            )
        );
    }

    [Theory]
    [MemberData(nameof(Causes))]
    public async Task A_fault_is_named_with_its_cause_until_it_is_repaired(string alert)
    {
        var model = new WatchedImport();
        await model.ServeAsync(3);

        await model.ServeAsync(2, Faults[alert]);
        Assert.Equal([alert], model.Alerts);

        await model.ServeAsync(1);
        Assert.Empty(model.Alerts);
    }

    [Fact]
    public async Task A_lasting_fault_never_becomes_normal_not_even_for_the_next_version()
    {
        var model = new WatchedImport();
        await model.ServeAsync(9);
        await model.ServeAsync(20, Cents);
        Assert.Equal(["unit_change price"], model.Alerts);

        model.Version++;
        await model.ServeAsync(1, Cents);

        Assert.Equal(["unit_change price"], model.Alerts);
    }

    [Fact]
    public async Task A_matrix_without_column_names_has_its_broken_column_named_by_position()
    {
        var model = new WatchedImport(isMatrix: true);
        await model.ServeAsync(2);

        await model.ServeAsync(1, Cents);

        Assert.Equal(["unit_change x[0]"], model.Alerts);
    }

    [Theory]
    [MemberData(nameof(Causes))]
    public async Task A_fault_in_the_first_requests_is_forgotten_and_found_when_it_returns(
        string alert
    )
    {
        var model = new WatchedImport();
        await model.ServeAsync(2, Faults[alert]);

        await model.ServeAsync(12);
        Assert.Empty(model.Alerts);

        await model.ServeAsync(1, Faults[alert]);
        Assert.Equal([alert], model.Alerts);
    }

    [Fact]
    public async Task The_summary_of_a_bundle_exposes_a_fault_in_the_first_requests()
    {
        var model = new WatchedImport(summary: Summarize());

        await model.ServeAsync(10, Cents);
        Assert.Equal(["unit_change price"], model.Alerts);

        await model.ServeAsync(2);
        Assert.Empty(model.Alerts);
        Assert.Single(model.State.Alerts);
    }

    private static DatasetManifest Summarize()
    {
        ColumnStatistics[] columns =
        [
            Uniform("price", 20, 80),
            Uniform("daylight", 7, 18),
            new()
            {
                Column = "city",
                Count = 1_000,
                ValuesTruncated = true,
            },
            new()
            {
                Column = "buyer",
                Count = 1_000,
                ValuesTruncated = true,
            },
        ];
        return new()
        {
            Id = new("sales", 1),
            Schema =
            [
                .. columns.Select(column => new DatasetColumn
                {
                    Name = column.Column,
                    Kind = column.ValuesTruncated ? ColumnKind.Text : ColumnKind.Number,
                }),
            ],
            Shards = [],
            Splits = new(),
            Statistics =
            [
                new()
                {
                    Split = "train",
                    Rows = 1_000,
                    Columns = columns,
                },
            ],
            Rows = 1_000,
            Bytes = 0,
            CreatedAt = DateTimeOffset.UnixEpoch,
        };

        static ColumnStatistics Uniform(string name, double low, double high) =>
            new()
            {
                Column = name,
                Count = 1_000,
                Quantiles =
                [
                    .. Enumerable
                        .Range(1, 100)
                        .Select(i => new QuantilePoint
                        {
                            Value = low + ((high - low) * i / 100),
                            Rank = 10 * i,
                        }),
                ],
            };
    }
}
