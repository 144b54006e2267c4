using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Outcomes.Tables;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Tests.Outcomes.Tables;

public sealed class FirstTableTests
{
    private const int Rows = 3_000;

    private static readonly DateTime End = new(2024, 4, 1);

    private static readonly DatasetColumn[] Schema =
    [
        new() { Name = "at", Kind = ColumnKind.Date },
        new()
        {
            Name = "label",
            Kind = ColumnKind.Boolean,
            Nullable = true,
        },
        new()
        {
            Name = "known",
            Kind = ColumnKind.Date,
            Nullable = true,
        },
        new() { Name = "x", Kind = ColumnKind.Number },
    ];

    /// <summary>Returns the days after which a label is known.</summary>
    private delegate double Delay(bool label, Random random);

    [Theory]
    [InlineData("")]
    [InlineData("outcomes: { known_at: known }")]
    [InlineData("outcomes: { wait: 14d, default: 'false' }")]
    public void Labels_that_arrive_first_count_as_missing_until_the_others_have_arrived(string keys)
    {
        var (table, rows) = Draw(days: 90, (label, _) => label ? 0 : 14);

        var labels = Find(keys, table, rows)!.Apply(rows, Schema).Columns[1];

        var known = Enumerable.Range(0, Rows).Where(row => !labels.Missing![row]).ToList();
        Assert.InRange(
            (End - known.Max(row => DatasetDates.ToDate(rows.Columns[0].Integers![row]))).TotalDays,
            13.5,
            22
        );
        Assert.Equal(0.2, known.Average(labels.NumberAt), 0.03);
    }

    [Fact]
    public void Labels_that_are_missing_at_random_or_all_equally_late_stay_as_they_are()
    {
        Delay[] delays =
        [
            (_, _) => 0,
            (_, _) => 14,
            (_, random) => random.Next(4) == 0 ? 0 : 1_000,
        ];
        foreach (var (table, rows) in delays.Select(delay => Draw(days: 90, delay)))
        {
            Assert.NotEqual(true, Find("", table, rows)?.Changes);
            Assert.NotEqual(true, Find("outcomes: { known_at: known }", table, rows)?.Changes);
        }
    }

    [Fact]
    public void A_table_that_is_shorter_than_the_wait_keeps_its_oldest_rows()
    {
        var (table, rows) = Draw(days: 10, (label, _) => label ? 0 : 1_000);

        var labels = Find("outcomes: { wait: 14d, default: 'false' }", table, rows)!
            .Apply(rows, Schema)
            .Columns[1];

        Assert.Equal(
            0.2,
            Enumerable.Range(0, Rows).Select(labels.NumberAt).Where(double.IsFinite).Average(),
            0.05
        );
    }

    [Theory]
    [InlineData("outcomes: { known_at: knwon }", "did you mean 'known'")]
    [InlineData("outcomes: { known_at: x }", "expected dates as in the time column 'at'")]
    [InlineData("outcomes: { known_at: label }", "cannot be an input or an output")]
    [InlineData("time: known\noutcomes: { known_at: known }", "another column than the time")]
    [InlineData(
        "cross_validation: { folds: 3, time: known }\noutcomes: { known_at: known }",
        "another column than the time"
    )]
    [InlineData("outcomes: { wait: 14d }", "expected both 'wait' and 'default'")]
    [InlineData(
        "outcomes: { wait: 14d, default: maybe }",
        "the boolean column 'label' can hold, got 'maybe'"
    )]
    public void Keys_that_do_not_fit_the_table_are_rejected(string keys, string message)
    {
        var (table, rows) = Draw(days: 90, (label, _) => label ? 0 : 14);

        Assert.Contains(
            message,
            Assert.Throws<InvalidInputException>(() => Find(keys, table, rows)).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_table_that_is_split_by_the_arrival_of_its_labels_is_rejected()
    {
        var (table, rows) = Draw(days: 90, (label, _) => label ? 0 : 14);
        table = table with { Splits = new() { Time = "known" } };

        var error = Assert.Throws<InvalidInputException>(() =>
            Find("time: at\noutcomes: { known_at: known }", table, rows)
        );

        Assert.Contains("is split by 'known'", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, "all", "")]
    [InlineData(10, "all", "Hour")]
    [InlineData(90, "all", "Weekday Hour")]
    [InlineData(730, "all", "Month Weekday Hour")]
    [InlineData(90, "[{ name: at, type: date }]", null)]
    public void The_time_gives_the_cycles_that_the_table_repeats_unless_it_is_listed(
        int days,
        string inputs,
        string? cycles
    )
    {
        var (table, _) = Draw(days, (_, _) => 0);

        var model = TrainingPlanner
            .Plan(Config("time: at\noutcomes: { known_at: known }", inputs), table)
            .Model;

        Assert.DoesNotContain(model.Inputs, input => input.Column == "known");
        var date = Assert.IsType<DateTransform>(model.Inputs[0].Transform);
        Assert.Equal(cycles, date.Cycles is null ? null : string.Join(' ', date.Cycles));
        Assert.Equal(
            days == 90 && cycles is not null || days < 90,
            Features(End).SequenceEqual(Features(End.AddDays(70)))
        );

        float[] Features(DateTime time)
        {
            var features = new float[date.Width];
            date.Write(DatasetDates.Of(time), features);
            return features;
        }
    }

    private static TrainingConfig Config(string keys, string inputs = "all") =>
        TrainingConfigParser.Parse(
            $$"""
            model: returns
            dataset: orders
            input_features: {{inputs}}
            output_features: [{ name: label, type: binary }]
            {{keys}}
            """
        );

    private static MatureLabels? Find(string keys, DatasetManifest table, DatasetBatch rows) =>
        MatureLabels.Find(Config(keys), table, names =>
            [
                rows with
                {
                    Columns =
                    [
                        .. names.Select(name =>
                            rows.Columns[Array.FindIndex(Schema, column => column.Name == name)]
                        ),
                    ],
                },
            ]
        );

    /// <summary>Draws rows of which a fifth is true, with the labels that are known at the end.</summary>
    private static (DatasetManifest Table, DatasetBatch Rows) Draw(int days, Delay delay)
    {
        var random = new Random(1);
        var columns = Array.ConvertAll(Schema, column => ColumnBatch.Of(column.Kind, Rows));
        for (var row = 0; row < Rows; row++)
        {
            var at = End.AddDays(-days * random.NextDouble());
            var label = random.Next(5) == 0;
            var known = at.AddDays(delay(label, random));
            columns[0].Integers![row] = DatasetDates.Of(at);
            columns[1].Booleans![row] = label;
            columns[2].Integers![row] = DatasetDates.Of(known);
            columns[1].Missing![row] = columns[2].Missing![row] = known > End;
            columns[3].Numbers![row] = random.NextDouble();
        }

        var rows = new DatasetBatch(Rows, new byte[Rows], columns);
        var statistics = new DatasetStatistics(Schema, new StatisticsLimits());
        statistics.Add(rows);
        var table = new DatasetManifest
        {
            Id = new("orders", 1),
            Schema = Schema,
            Shards = [],
            Splits = new(),
            Statistics = statistics.ToStatistics(),
            Rows = Rows,
            Bytes = 0,
        };
        return (table, rows);
    }
}
