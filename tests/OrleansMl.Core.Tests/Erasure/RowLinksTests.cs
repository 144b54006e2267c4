using OrleansMl.Core.Erasure;
using OrleansMl.Core.Erasure.Links;

namespace OrleansMl.Core.Tests.Erasure;

public sealed class RowLinksTests
{
    private static readonly DateTimeOffset Requested = DateTimeOffset.UnixEpoch.AddDays(1);
    private static readonly RowKey[] Source = [new("shop", KeyRole.Source, "order")];
    private static readonly RowKey[] Derived = [new("shop", KeyRole.Derived, "order")];
    private static readonly RowKey[] Unrelated = [new("garage", KeyRole.Derived, "order")];

    private static readonly List<TracedRow> Orders =
    [
        Row("shared", RowOwner.Other),
        Row("own", RowOwner.Erased),
        Row("shared", RowOwner.Erased),
        Row("other", RowOwner.Other),
    ];

    private readonly Dictionary<string, int> _saved = [];

    [Theory]
    [InlineData("own", RowVerdict.Erased)]
    [InlineData("shared", RowVerdict.Doubtful)]
    [InlineData("other", RowVerdict.Kept)]
    [InlineData("unknown", RowVerdict.Unreachable)]
    public void A_derived_row_is_judged_alike_after_a_crash_that_left_no_erased_row(
        string order,
        RowVerdict expected
    )
    {
        Assert.Equal(expected, Trace(Orders).Judge(Row(order), Derived));

        var resumed = Trace([.. Orders.Where(row => row.Owner is not RowOwner.Erased)]);

        Assert.Equal(expected, resumed.Judge(Row(order), Derived));
        Assert.DoesNotContain(_saved.Keys, key => key.Contains(order, StringComparison.Ordinal));
    }

    [Fact]
    public void A_key_leads_neither_to_another_scope_nor_to_a_row_with_another_identifier()
    {
        var links = Trace(Orders);

        Assert.Equal(RowVerdict.Kept, links.Judge(Row("own"), Unrelated));
        Assert.Equal(RowVerdict.Kept, links.Judge(Row("own", RowOwner.Other), Derived));
    }

    [Fact]
    public void A_saved_key_is_no_longer_followed_once_someone_else_has_it()
    {
        Trace(Orders);

        var later = Trace([Row("own", RowOwner.Other)]);

        Assert.Equal(RowVerdict.Doubtful, later.Judge(Row("own"), Derived));
    }

    [Fact]
    public void A_row_from_after_the_request_need_not_be_accounted_for() =>
        Assert.Equal(
            RowVerdict.Kept,
            Trace(Orders).Judge(Row("unknown") with { At = Requested.AddTicks(1) }, Derived)
        );

    private static TracedRow Row(string order, RowOwner owner = RowOwner.Unknown) =>
        new(owner, owner is not RowOwner.Unknown, _ => order, Requested);

    private RowLinks Trace(List<TracedRow> source)
    {
        var links = new RowLinks(new(new byte[ValueHasher.KeyBytes]), _saved, Requested);
        do source.ForEach(row => links.Read(row, Source));
        while (links.EndRound());
        source.ForEach(row => links.Account(row, Source));
        return links;
    }
}
