using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Search;
using OrleansMl.Core.Tests.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Validation;

namespace OrleansMl.Core.Tests.Search;

public sealed class SamplingTests
{
    private const int Rows = 100_000;
    private const int MaxRows = 5_000;

    private static readonly SearchDocument Search = new() { Targets = ["y"] };

    [Fact]
    public void A_sample_of_a_sorted_table_has_every_period_and_class_but_no_test_or_unlabeled_row()
    {
        var sample = Draw(groupOf: null);

        Assert.InRange(sample.Positions.Length, 0.98 * MaxRows, MaxRows);
        Assert.DoesNotContain(sample.Positions, row =>
            SplitOf(row) == DatasetSplits.Test || LabelOf(row) is null
        );
        Assert.Equal(
            sample.Positions.Count(row => SplitOf(row) == DatasetSplits.Validation),
            sample.RowsBySplit[1]
        );
        Assert.All(sample.Positions.CountBy(row => row * 5 / Rows), fifth =>
            Assert.Equal(0.2, (double)fifth.Value / MaxRows, 0.025)
        );

        var classes = sample.Positions.CountBy(row => LabelOf(row)!).ToDictionary();
        Assert.Equal(0.1, (double)classes["late"] / MaxRows, 0.015);
        Assert.Equal(10, classes["rare"]);
        Assert.Contains(sample.Notes, note => note.Contains("rare classes"));
    }

    [Fact]
    public void Small_groups_are_drawn_whole()
    {
        var sample = Draw(row => row / 20);

        var drawn = sample
            .Positions.Where(row => LabelOf(row) != "rare")
            .Select(row => row / 20)
            .ToHashSet();
        var whole = Enumerable
            .Range(0, Rows)
            .Where(row =>
                drawn.Contains(row / 20)
                && SplitOf(row) != DatasetSplits.Test
                && LabelOf(row) is not null
            );
        Assert.Subset(sample.Positions.ToHashSet(), whole.Select(row => (long)row).ToHashSet());
        Assert.InRange(sample.Positions.Length, 0.98 * MaxRows, MaxRows);
    }

    [Fact]
    public void Groups_that_are_too_large_for_the_sample_all_contribute()
    {
        var sample = Draw(row => row * 8 / Rows);

        Assert.Equal(
            8,
            sample
                .Positions.CountBy(row => row * 8 / Rows)
                .Count(group => group.Value > MaxRows / 10)
        );
        Assert.Contains(sample.Notes, note => note.Contains("too large to draw whole"));
    }

    [Theory]
    [InlineData(300_000, 0.5, 64_000, null, null)]
    [InlineData(100_000_000, 0.5, 64_000, 1_000_000, 10_000_000)]
    [InlineData(100_000_000, 0.000_05, 64_000, 39_000_000, 41_000_000)]
    [InlineData(300_000, 0.5, 384, 100_000, 250_000)]
    public void A_search_takes_a_sample_that_fits_its_time_and_memory_and_has_enough_of_a_rare_class(
        long rows,
        double positives,
        long mebibytes,
        int? min,
        int? max
    )
    {
        var state = SearchSubject.Begin(
            Search with
            {
                Memory = new(mebibytes << 20, Run: 64L << 30),
            },
            Table(rows, positives),
            slots: 1
        );

        Assert.Equal(min is not null, state.Notes.Any(note => note.Contains("random sample")));
        Assert.InRange(state.SampleRows ?? 0, min ?? 0, max ?? 0);
        Assert.False(state.IsTooLargeForTrees);
    }

    [Fact]
    public void Trees_are_left_out_if_the_final_model_could_not_be_trained()
    {
        var search = Search with { Memory = new(1L << 30, 1L << 30) };
        var table = Table(100_000_000, 0.5);

        var state = SearchSubject.Begin(search, table, slots: 1);

        var spaces = SearchSubject.SpacesOf(SearchSampling.Apply(search, state), table, "m");
        Assert.DoesNotContain(spaces, space => space.Family.Contains("trees"));
        Assert.Contains(state.Notes, note => note.Contains("Tree models were left out"));
    }

    private static DatasetManifest Table(long rows, double positives) =>
        Manifests.Of(
            "large",
            rows,
            0,
            Manifests.Number("x"),
            Manifests.Values(
                "y",
                ColumnKind.Boolean,
                ("false", (long)(rows * (1 - positives))),
                ("true", (long)(rows * positives))
            )
        );

    private static byte SplitOf(long row) => (byte)Math.Max(0, (row % 10) - 7);

    private static string? LabelOf(long row) =>
        row % 10_000 == 0 ? "rare"
        : row % 13 == 0 ? null
        : row >= 0.9 * Rows ? "late"
        : "early";

    private static FoldSample Draw(Func<long, long>? groupOf)
    {
        var config = TrainingConfigParser.Parse(
            $$"""
            model: m
            dataset: sorted
            input_features: all
            output_features: [{ name: y, type: category }]
            cross_validation: { folds: 5{{(groupOf is null ? "" : ", group: site")}} }
            """
        );
        var table = Manifests.Of(
            "sorted",
            Manifests.Number("site"),
            Manifests.Values("y", ColumnKind.Text, ("early", 1))
        );
        return new FoldSampler(config, table, Read).Draw(MaxRows);

        IEnumerable<DatasetBatch> Read(IReadOnlyList<string> columns) =>
            Enumerable
                .Range(0, Rows)
                .Select(row => (long)row)
                .Chunk(7_000)
                .Select(rows => new DatasetBatch(
                    rows.Length,
                    [.. rows.Select(SplitOf)],
                    [.. columns.Select(column => ColumnOf(column, rows))]
                ));

        ColumnBatch ColumnOf(string column, long[] rows) =>
            column == "y"
                ? new() { Texts = [.. rows.Select(LabelOf)] }
                : new() { Integers = [.. rows.Select(groupOf!)] };
    }
}
