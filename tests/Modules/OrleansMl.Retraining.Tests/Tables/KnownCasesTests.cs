using OrleansMl.Retraining.Core.Tables;

namespace OrleansMl.Retraining.Tests.Tables;

public sealed class KnownCasesTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_outcome_of_a_reused_key_replaces_one_row_and_none_of_the_previous_table(
        bool hasDates
    )
    {
        TableRow[] rows =
        [
            .. Enumerable.Range(0, 5).Select(month => Row(month, hasDates, isOpen: month == 4)),
        ];
        var known = new KnownCases
        {
            Collected = { ("march", 0) },
            Copied = { rows[0].Time, rows[1].Time, rows[2].Time },
        };

        Assert.Equal([rows[3]], known.Match(rows).Select(match => match.Row));
        Assert.Empty(known.Match(rows[..3]));
    }

    private static TableRow Row(int month, bool hasDate, bool isOpen) =>
        new(
            month,
            "customer",
            isOpen ? TableRowState.Open : TableRowState.Labeled,
            hasDate ? DateTimeOffset.UnixEpoch.AddMonths(month) : null,
            isOpen ? null : new("stayed", null),
            KnownAt: null
        );
}
