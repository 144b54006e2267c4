using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Updates;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Updates;

public sealed class UpdateRejectionTests
{
    private static readonly SafetensorsFile Start = new([
        SafetensorsTensor.Of("w", [2, 3], [1, 2, 3, 4, 5, 6]),
    ]);

    private static readonly (string, string) Examples = ("examples", "10");

    [Fact]
    public async Task Updates_that_cannot_count_are_rejected_with_their_reason_and_leave_no_row()
    {
        await using var world = await RoundsWorld.StartAsync(1, Start);
        await world.OpenAsync();
        var other = new SafetensorsFile([SafetensorsTensor.Of("w", [3, 2], new float[6])]);
        (string Reason, byte[] Update)[] wrong =
        [
            (UpdateRefusals.Format, [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]),
            (UpdateRefusals.Shape, RoundsWorld.Write(other, _ => 1, Examples)),
            (UpdateRefusals.NotFinite, RoundsWorld.Write(Start, _ => float.NaN, Examples)),
            (
                UpdateRefusals.NotFinite,
                RoundsWorld.Write(Start, i => i == 5 ? float.NegativeInfinity : 0, Examples)
            ),
            (UpdateRefusals.OutOfRange, RoundsWorld.Write(Start, _ => 1e30f, Examples)),
            (UpdateRefusals.Facts, RoundsWorld.Write(Start, _ => 1)),
            (UpdateRefusals.Facts, RoundsWorld.Write(Start, _ => 1, ("examples", "0"))),
            (UpdateRefusals.Facts, RoundsWorld.Write(Start, _ => 1, ("examples", "-3"))),
            (
                UpdateRefusals.Facts,
                RoundsWorld.Write(Start, _ => 1, Examples, ("metric.accuracy", "very good"))
            ),
        ];
        foreach (var (reason, update) in wrong)
        {
            var answer = await world.SendAsync(7, update);
            Assert.Equal((reason, 0), (answer.Refusal, answer.Round));
            Assert.False(string.IsNullOrEmpty(answer.Error));
        }
        Assert.Empty(world.Ledger.Of(RoundsWorld.Job, 1));

        world.Cluster.Time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(4, world.Script.Rejected[UpdateRefusals.Facts]);
    }

    [Fact]
    public async Task Of_two_updates_of_a_device_the_first_counts_and_the_other_is_rejected()
    {
        await using var world = await RoundsWorld.StartAsync(1, Start);
        await world.OpenAsync();
        var first = RoundsWorld.Write(Start, _ => 1, Examples);
        var second = RoundsWorld.Write(Start, _ => 2, Examples);

        Assert.True((await world.SendAsync(7, first)).Accepted);
        Assert.Equal(UpdateRefusals.Duplicate, (await world.SendAsync(7, second)).Refusal);
        Assert.True((await world.SendAsync(7, first)).Accepted);

        Assert.Equal(1, (await world.SealAsync()).Single().Updates);
    }

    [Fact]
    public async Task After_a_round_a_retry_gets_its_first_response_and_a_new_update_is_late()
    {
        await using var world = await RoundsWorld.StartAsync(2, Start);
        await world.OpenAsync(leaves: 2);
        var update = RoundsWorld.Write(Start, _ => 1, Examples);
        Assert.True((await world.SendAsync(7, update)).Accepted);
        await world.SealAsync();

        Assert.Equal(UpdateRefusals.RoundClosed, (await world.SendAsync(8, update)).Refusal);
        Assert.True((await world.SendAsync(7, update)).Accepted);
        // The job knows nothing of the round any more, and no silo remembers it.
        world.Script.Rounds.Clear();
        await world.Cluster.Inner.RestartSiloAsync(world.Cluster.Inner.Silos[1]);
        var repeat = await world.InsistAsync(7, update, 1);

        Assert.Equal((true, 1), (repeat.Accepted, repeat.Round));
        Assert.Equal(UpdateRefusals.RoundClosed, (await world.SendAsync(9, update, 1)).Refusal);
        Assert.Single(world.Ledger.Of(RoundsWorld.Job, 1));
    }

    [Fact]
    public async Task Skipped_examples_are_summed_by_reason_under_a_bounded_number_of_names()
    {
        await using var world = await RoundsWorld.StartAsync(1, Start);
        await world.OpenAsync();
        var flood = Enumerable.Range(0, 50).Select(i => ($"skipped.z{i}", "1"));
        await world.SendAsync(
            7,
            RoundsWorld.Write(Start, _ => 1, Examples, ("skipped.missing.age", "2"))
        );
        await world.SendAsync(
            8,
            RoundsWorld.Write(Start, _ => 1, [Examples, ("skipped.missing.age", "3"), .. flood])
        );

        var skipped = SkippedExamples.Of(await world.SealAsync())!;

        Assert.Equal((5, 55), (skipped["missing.age"], skipped.Values.Sum()));
        Assert.InRange(skipped.Count, 2, 33);
    }

    [Fact]
    public async Task Many_unknown_categories_get_a_note_and_a_few_rare_ones_do_not()
    {
        await using var world = await RoundsWorld.StartAsync(1, Start);
        await world.OpenAsync();
        (string, string)[] report =
        [
            ("examples", "200"),
            ("flagged.unknown.kind", "100"),
            ("flagged.unknown.city", "9"),
        ];
        await world.SendAsync(7, RoundsWorld.Write(Start, _ => 1, report));
        await world.SendAsync(8, RoundsWorld.Write(Start, _ => 1, report));

        var leaves = await world.SealAsync();

        Assert.StartsWith(
            "50% of the training examples (200 of 400) have a category in 'kind'",
            Assert.Single(LeafTotals.FindNotes(world.Spec, leaves)),
            StringComparison.Ordinal
        );
        Assert.Equal(18, FlaggedExamples.Of(leaves)!["unknown.city"]);
    }
}
