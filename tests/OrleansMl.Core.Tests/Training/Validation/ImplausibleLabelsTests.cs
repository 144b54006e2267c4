using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Validation;

namespace OrleansMl.Core.Tests.Training.Validation;

public sealed class ImplausibleLabelsTests
{
    private static readonly double[] Minutes =
    [
        .. Enumerable.Range(0, 500).Select(row => 20 + (row % 81 * 0.5)),
    ];

    [Theory]
    [InlineData(1e9, 1)]
    [InlineData(-4_000, 2)]
    [InlineData(1e300, 4)]
    [InlineData(-1, 30)]
    [InlineData(9_999, 30)]
    public void A_few_absurd_numbers_and_repeated_placeholders_are_found(double label, int rows)
    {
        var found = Find([.. Minutes, double.NaN, .. Enumerable.Repeat(label, rows)]);

        Assert.Equal(new ImplausibleLabels("y", new(20, 60), rows, label), found);
    }

    [Fact]
    public void An_absurd_number_does_not_hide_a_smaller_one() =>
        Assert.Equal(2, Find([1e12, .. Minutes, 1e5])?.Rows);

    [Theory]
    [InlineData(0, 1)]
    [InlineData(300, 1)]
    [InlineData(5_000, 20)]
    public void A_peak_and_a_second_group_of_rows_are_real(double label, int rows) =>
        Assert.Null(Find([.. Minutes, .. Enumerable.Repeat(label, rows)]));

    [Fact]
    public void Minus_one_is_real_among_small_numbers() =>
        Assert.Null(Find([.. Minutes.Select(minutes => minutes < 30 ? 0.0 : 1), -1, -1]));

    [Fact]
    public void A_large_claim_is_real_among_claims_with_a_long_tail()
    {
        double[] claims = [.. new double[5_000], .. Enumerable.Range(1, 200).Select(i => 1e5 / i)];

        Assert.Null(Find([.. claims, 4e6]));
        Assert.Equal(1, Find([.. claims, 1e12])?.Rows);
    }

    [Fact]
    public void The_labels_become_missing_in_a_copy_of_the_rows()
    {
        DatasetColumn[] schema = [new() { Name = "y", Kind = ColumnKind.Integer }];
        var batch = new DatasetBatch(2, [0, 0], [new() { Integers = [30, 9_999] }]);

        var changed = new ImplausibleLabels("y", new(20, 60), 1, 9_999).RemoveFrom(batch, schema);

        Assert.Equal([30, double.NaN], Enumerable.Range(0, 2).Select(changed.Columns[0].NumberAt));
        Assert.Equal(9_999, batch.Columns[0].NumberAt(1));
    }

    private static ImplausibleLabels? Find(double[] labels) =>
        ImplausibleLabels.Find("y", labels.Length, () => labels);
}
