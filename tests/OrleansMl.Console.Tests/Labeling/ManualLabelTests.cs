using System.Globalization;
using OrleansMl.Client;
using OrleansMl.Client.Labeling;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Console.Tests.Labeling;

public sealed class ManualLabelTests(ConsoleWorld world)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ManualLabelsClient Root => world.Client.ManualLabels;

    [Fact]
    public async Task Review_lists_a_tie_and_then_a_wrong_label_until_they_are_decided()
    {
        using var labeling = await MessageLabeling.CreateAsync(world, "reviewed");
        using var other = await labeling.ConnectAsync(AccessRole.Trainer);
        var truth = Enumerable.Range(0, 60).Select(id => Set(id, MessageLabeling.TruthOf(id)));
        await Root.SetAsync("reviewed", [.. truth, Set(7, "spam")], cancellationToken: Token);
        await other.ManualLabels.SetAsync("reviewed", [Set(2, "ham"), Set(3, "ham")], null, Token);

        var review = await Root.ReviewAsync("reviewed", cancellationToken: Token);
        var progress = await Root.GetProgressAsync("reviewed", Token);
        var agreement = await Root.GetAgreementAsync("reviewed", Token);
        Assert.Equal(
            [("2", null, null), ("7", "spam", "ham")],
            review.Rows.Select(row => (row.Values["id"], row.Label, row.Suggested))
        );
        Assert.Equal((59, 1, 2), (progress.Manual, progress.Ties, progress.Annotators.Count));
        Assert.Equal((2, 1), (agreement.Rows, agreement.Conflicts));

        LabelChange[] decisions =
        [
            Set(2, "spam") with
            {
                Action = LabelAction.Decide,
            },
            Set(7, "spam") with
            {
                Action = LabelAction.Decide,
            },
        ];
        await Root.SetAsync("reviewed", decisions, cancellationToken: Token);
        Assert.Empty((await Root.ReviewAsync("reviewed", cancellationToken: Token)).Rows);
        Assert.Equal(60, (await labeling.ReadLabelsAsync()).Count);
    }

    [Fact]
    public async Task Each_order_offers_its_own_rows_and_concurrent_users_get_different_ones()
    {
        using var labeling = await MessageLabeling.CreateAsync(world, "ordered");
        using var other = await labeling.ConnectAsync(AccessRole.Trainer);

        var conflicts = await Root.NextAsync("ordered", 100, LabelOrder.Disagreement, Token);
        var tests = await Root.NextAsync("ordered", 100, LabelOrder.Test, Token);
        var mine = await Root.NextAsync("ordered", 10, cancellationToken: Token);
        var theirs = await other.ManualLabels.NextAsync("ordered", 10, cancellationToken: Token);
        Assert.Equal(
            Enumerable.Range(0, 15).Select(i => 2 * i).Except(Ids(tests)),
            Ids(conflicts).Order()
        );
        Assert.Equal("test", tests.Rows.Select(row => row.Split).Distinct().Single());
        Assert.DoesNotContain(mine.Rows, row => row.Split == "test");
        Assert.Equal(20, Ids(mine).Union(Ids(theirs)).Count());

        var (labeled, skipped) = (Ids(mine)[0], Ids(mine)[1]);
        LabelChange skip = new() { Row = mine.Rows[1].Id, Action = LabelAction.Skip };
        await Root.SetAsync("ordered", [Set(labeled, "ham"), skip], cancellationToken: Token);
        Assert.Equal(
            Enumerable.Range(0, MessageLabeling.Rows).Except([labeled, skipped]),
            Ids(await Root.NextAsync("ordered", 200, cancellationToken: Token)).Order()
        );
        Assert.Equal(
            [labeled],
            Ids(await other.ManualLabels.NextAsync("ordered", 10, LabelOrder.Overlap, Token))
        );
    }

    [Fact]
    public async Task Labels_survive_a_new_version_and_a_round_trip_through_a_file()
    {
        using var labeling = await MessageLabeling.CreateAsync(world, "filed", "ham, spam, '=1+1'");
        using var trainer = await labeling.ConnectAsync(AccessRole.Trainer);
        var file = await labeling.WriteAsync(
            "id;label;annotator\r\n1;HAM;ann\r\n1;spam;@bob\r\n2;=1+1;ann\r\n3;;ann\r\n140;spam;ann\r\n5;ham;ann\r\n5;spam;ann\r\n"
        );

        var denied = await Assert.ThrowsAsync<OrleansMlException>(() =>
            trainer.ManualLabels.ImportAsync("filed", file, null, Token)
        );
        var receipt = await Root.ImportAsync("filed", file, null, Token);
        Assert.Contains("needs the operator role", denied.Message, StringComparison.Ordinal);
        Assert.Equal(4, receipt.Stored);
        Assert.Contains(
            "Lines left out because their label is empty: 1 (first at line 5).",
            receipt.Notes
        );
        Assert.Contains(receipt.Notes, note =>
            note.Contains("conflicting labels from the same annotator: 1", StringComparison.Ordinal)
        );

        var export = await labeling.ExportAsync();
        Assert.Contains(",\"'=1+1\",ann,label,2\n", export, StringComparison.Ordinal);
        Assert.Contains(",spam,\"'@bob\",label,1\n", export, StringComparison.Ordinal);
        using var copy = await MessageLabeling.CreateAsync(world, "copied", "ham, spam, '=1+1'");
        await Root.ImportAsync("copied", await copy.WriteAsync(export), null, Token);
        Assert.Equal(export, await copy.ExportAsync());

        await labeling.ImportRowsAsync(Enumerable.Range(0, 100).Reverse());
        var progress = await Root.GetProgressAsync("filed", Token);
        Assert.Equal(("filed@2", 1, 1), (progress.Dataset, progress.Manual, progress.Ties));
        Assert.Contains(progress.Notes, note =>
            note.Contains("not in filed@2: 1", StringComparison.Ordinal)
        );

        await world.Client.Labelings.DeleteAsync("copied", Token);
        await world.Client.Deletion.PurgeAsync(new("labeling", "copied"), Token);
        using var recreated = await MessageLabeling.CreateAsync(world, "copied");
        Assert.Empty(await recreated.ReadLabelsAsync());
    }

    [Fact]
    public async Task An_unknown_class_row_or_column_is_named_and_nothing_is_stored()
    {
        using var labeling = await MessageLabeling.CreateAsync(world, "strict");
        foreach (
            var (text, expected) in new[]
            {
                (
                    "id,label\n1,ham\n2,eggs\n",
                    "line 3: expected one of the classes ham, spam, got 'eggs'"
                ),
                ("id,label\n1,ham\n999,ham\n", "line 3: row '999' was not found in strict@1"),
                ("id,class\n1,ham\n", "expected a column 'label'"),
                ("number,label\n1,ham\n", "or the key column 'id'"),
            }
        )
        {
            var file = await labeling.WriteAsync(text);
            var error = await Assert.ThrowsAsync<OrleansMlException>(() =>
                Root.ImportAsync("strict", file, null, Token)
            );
            Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        }
        await Assert.ThrowsAsync<OrleansMlException>(() =>
            Root.SetAsync("strict", [Set(1, "ham"), Set(999, "ham")], cancellationToken: Token)
        );

        Assert.Empty(await labeling.ReadLabelsAsync());
    }

    [Fact]
    public async Task A_delayed_copy_of_a_grain_call_does_not_overwrite_a_later_label()
    {
        using var labeling = await MessageLabeling.CreateAsync(world, "repeated");
        var grains = (Orleans.IGrainFactory)
            world.Silo.Services.GetService(typeof(Orleans.IGrainFactory))!;
        var grain = grains.GetGrain<IManualLabelsGrain>("repeated");
        var row = (await grain.NextAsync(LabelOrder.Random, 1, "ann", Token)).Rows.Single().Id;
        LabelChangeRequest first = new()
        {
            Changes = [new() { Row = row, Label = "ham" }],
            CommandId = "1",
        };

        await grain.SetAsync(first, "ann", Token);
        await grain.SetAsync(
            new() { Changes = [new() { Row = row, Label = "spam" }] },
            "ann",
            Token
        );
        var repeated = await grain.SetAsync(first, "ann", Token);

        Assert.Equal(1, repeated.Revision);
        Assert.Equal("spam", (await labeling.ReadLabelsAsync())[row]);
    }

    private static LabelChange Set(int id, string label) => new() { Row = $"{id}", Label = label };

    private static List<int> Ids(LabelQueue queue) =>
        [.. queue.Rows.Select(row => int.Parse(row.Values["id"]!, CultureInfo.InvariantCulture))];
}
