using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Tasks.Forecasts;

namespace OrleansMl.Engines.Torch.Tests.Forecasts;

/// <summary>A served history does not read appended rows that training would reject as ambiguous.</summary>
public sealed class ServedAppendTests
{
    private const int Steps = 40;

    private static readonly (long Time, double Value)[] Trained = Constant(100);

    [Fact]
    public void Two_values_for_one_time_are_unknown_until_corrected_but_a_repeated_row_counts()
    {
        (long, double)[] append = [(Steps, 90), (Steps, 30), (Steps + 1, 95), (Steps + 1, 95)];

        var table = Serve(DuplicateRule.Reject, append);
        var corrected = Serve(DuplicateRule.Reject, append, [(Steps, 120)]);

        Assert.Equal([double.NaN, 95], table.Series[""].Values[Steps..]);
        Assert.Contains("'duplicates'", table.NoteOn(""), StringComparison.Ordinal);
        Assert.Equal([120.0, 95], corrected.Series[""].Values[Steps..]);
    }

    [Fact]
    public void An_append_that_rewrites_most_values_is_not_followed_until_it_is_undone()
    {
        var table = Serve(DuplicateRule.Reject, Constant(8), [(Steps, 8)]);
        var undone = Serve(DuplicateRule.Reject, Constant(8), Trained, [(Steps, 100)]);

        Assert.Equal(Enumerable.Repeat(100.0, Steps), table.Series[""].Values);
        Assert.Contains("'duplicates: last'", table.NoteOn(""), StringComparison.Ordinal);
        Assert.Equal(Enumerable.Repeat(100.0, Steps + 1), undone.Series[""].Values);
        Assert.Empty(undone.NoteOn(""));
    }

    [Fact]
    public void A_rewrite_is_followed_if_the_last_row_is_configured_to_win() =>
        Assert.Equal(
            Enumerable.Repeat(8.0, Steps),
            Serve(DuplicateRule.Last, Constant(8)).Series[""].Values
        );

    private static (long Time, double Value)[] Constant(double value) =>
        [.. Enumerable.Range(0, Steps).Select(time => ((long)time, value))];

    private static SeriesTable Serve(
        DuplicateRule duplicates,
        params (long Time, double Value)[][] appends
    )
    {
        var time = new TensorSignature
        {
            Name = "time",
            Datatype = "INT64",
            Kind = ColumnKind.Integer,
            Shape = [-1, 1],
        };
        var plan = new ForecastPlan([time], "units", 3)
        {
            Interval = 0.8,
            Methods = [],
            Seasons = [],
            Lags = [],
            Duplicates = duplicates,
        };
        var reader = new SeriesReader(plan) { TrainedOn = 1 };
        foreach (var (i, rows) in appends.Prepend(Trained).Index())
        {
            ColumnBatch[] columns =
            [
                new() { Integers = [.. rows.Select(row => row.Time)] },
                new() { Numbers = [.. rows.Select(row => row.Value)] },
            ];
            reader.Add(new DatasetBatch(rows.Length, new byte[rows.Length], columns), i + 1);
        }
        return reader.ToTable(reader.DetectGrid());
    }
}
