using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Leaks;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Retraining.Tests.Decisions;
using static System.FormattableString;

namespace OrleansMl.Retraining.Tests.Tables;

/// <summary>Tables with the label <c>y</c>, the honest input <c>km</c>, and the input <c>x</c> in question.</summary>
public sealed class LeakedInputTests
{
    private const int Rows = 1_000;
    private const int FirstOpenRow = 900;

    private static readonly DatasetColumn[] Schema =
    [
        .. from name in new[] { "y", "km", "x" }
        select new DatasetColumn
        {
            Name = name,
            Kind = ColumnKind.Number,
            Nullable = true,
        },
    ];

    private static readonly TrainingConfig Config = TrainingConfigParser.Parse(
        "{ model: m, dataset: t, input_features: all, output_features: [{ name: y, type: number }] }"
    );

    private static readonly Dictionary<
        string,
        Func<int, int, Random, (double? Y, double? X)>
    > Tables = new()
    {
        ["a refund"] = (_, km, _) => km > 600 ? (1, km) : (0, 0),
        ["a refund with exceptions"] = (_, km, random) =>
            (km > 600 ? 1 : 0, random.Next(40) == 0 != km > 600 ? km : 0),
        ["a refund for some returns"] = (_, km, random) =>
            (km > 600 ? 1 : 0, km > 600 && random.Next(3) == 0 ? km : null),
        ["a flag that no open row has"] = (row, km, _) =>
            row >= FirstOpenRow ? (null, 0)
            : km > 600 ? (1, 1)
            : (0, 0),
        ["a fee that no open row has"] = (row, km, random) =>
            row >= FirstOpenRow ? (null, 0) : (km, km + random.Next(200)),
        ["a threshold"] = (_, km, _) => (km > 600 ? 1 : 0, km),
        ["a flag"] = (_, km, _) => km > 600 ? (1, 1) : (0, 0),
        ["a fee"] = (_, km, random) => (km, km + random.Next(20)),
        ["a surcharge that open rows have"] = (row, km, _) =>
            (
                row >= FirstOpenRow ? null
                : km > 600 ? 1
                : 0,
                Math.Max(0, km - 600)
            ),
        ["a season"] = (row, _, random) => (row / 500 + (random.NextDouble() / 10), row / 500),
    };

    [Theory]
    [InlineData("a refund", true)]
    [InlineData("a refund with exceptions", true)]
    [InlineData("a refund for some returns", true)]
    [InlineData("a flag that no open row has", true)]
    [InlineData("a fee that no open row has", true)]
    [InlineData("a threshold", false)]
    [InlineData("a flag", false)]
    [InlineData("a fee", false)]
    [InlineData("a surcharge that open rows have", false)]
    public void A_table_shows_a_leak_by_its_unset_values_and_not_by_its_strength(
        string name,
        bool isLeak
    )
    {
        var (table, read) = Draw(name);

        var found = LeakedInput.Find(Config, table, labels: null, read);

        Assert.Equal(isLeak ? ["x"] : [], found.Select(leak => leak.Column));
    }

    [Theory]
    [InlineData("a flag", "0 always", true)]
    [InlineData("a fee", "missing", true)]
    [InlineData("a fee", "0 after a sound request", false)]
    [InlineData("a fee", "0 in one repeated request", false)]
    [InlineData("a flag", "1 always", false)]
    [InlineData("a season", "0 always", false)]
    public void Requests_show_a_leak_only_if_all_have_a_placeholder_for_longer_than_the_table(
        string name,
        string served,
        bool isLeak
    )
    {
        var (table, read) = Draw(name);
        var sample = new InputSample(Config, table, ["km", "x"], labels: null, read);
        List<OutcomeRow> requests = [.. Enumerable.Range(0, 200).Select(Request)];

        var (_, leaks) = new LeakWatch(table.Id, ["km", "x"], [new("x")], DateTimeOffset.MinValue)
            .Add(requests, version: 1)
            .Judge(sample, requests, version: 1);

        Assert.Equal(isLeak ? ["x"] : [], leaks.Select(leak => leak.Column));

        OutcomeRow Request(int row) =>
            new(
                new("id", row, Version: 1, "", DateTimeOffset.UnixEpoch, FakeLoop.Number(0))
                {
                    Inputs = served switch
                    {
                        "missing" => Invariant($$"""{"km":{{row}}}"""),
                        "1 always" => Invariant($$"""{"km":{{row}},"x":1}"""),
                        "0 after a sound request" when row == 0 => """{"km":7,"x":9}""",
                        "0 in one repeated request" => """{"km":7,"x":0}""",
                        _ => Invariant($$"""{"km":{{row}},"x":0}"""),
                    },
                },
                Truth: null,
                IsRepeated: false
            );
    }

    private static (
        DatasetManifest Table,
        Func<IReadOnlyList<string>, IEnumerable<DatasetBatch>> Read
    ) Draw(string name)
    {
        var random = new Random(1);
        var columns = Schema.ToDictionary(
            column => column.Name,
            column => ColumnBatch.Of(column.Kind, Rows)
        );
        for (var row = 0; row < Rows; row++)
        {
            var km = random.Next(1, 800);
            var (y, x) = Tables[name](row, km, random);
            columns["y"].Numbers![row] = y ?? double.NaN;
            columns["km"].Numbers![row] = km;
            columns["x"].Numbers![row] = x ?? double.NaN;
        }

        var statistics = new DatasetStatistics(Schema, new StatisticsLimits());
        statistics.Add(Select(["y", "km", "x"]));
        var table = new DatasetManifest
        {
            Id = new("t", 1),
            Schema = Schema,
            Shards = [],
            Splits = new(),
            Statistics = statistics.ToStatistics(),
            Rows = Rows,
            Bytes = 0,
        };
        return (table, names => [Select(names)]);

        DatasetBatch Select(IReadOnlyList<string> names) =>
            new(Rows, new byte[Rows], [.. names.Select(each => columns[each])]);
    }
}
