using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Federated.Tests.Stores;

public abstract class UpdateLedgerContract(DatabaseProvider? provider, PostgresServer postgres)
    : DatabaseTest(provider, postgres)
{
    private const string Job = "phones";

    private IUpdateLedger Ledger => Get<IUpdateLedger>();

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        await Ledger.OpenAsync(Job, 1, leaves: 2, Token);
    }

    [Fact]
    public async Task An_update_reads_as_it_was_written()
    {
        var update = Update(7) with
        {
            Facts = new UpdateMetadata
            {
                Examples = 600,
                Steps = 60,
                Loss = double.NaN,
                Norm = 0.1 + 0.2,
                Coefficient = double.Epsilon,
                A = -0.0,
                Metrics = new Dictionary<string, double> { ["accuracy"] = 1 / 3.0 },
            },
        };

        Assert.Equal(LedgerResult.Added, await Ledger.AddAsync(update, alone: true, Token));

        var read = Assert.Single(await ReadAsync(1, 0));
        Assert.Equal(update.Inline.ToArray(), read.Inline.ToArray());
        Assert.Equal(update.Facts.Metrics, read.Facts.Metrics);
        Assert.Equal(
            update,
            read with
            {
                Inline = update.Inline,
                Facts = read.Facts with { Metrics = update.Facts.Metrics },
            }
        );
        Assert.True(double.IsNegative(read.Facts.A));
    }

    [Fact]
    public async Task A_repeated_update_is_distinguished_from_a_different_one_even_after_the_fence()
    {
        await AddAsync(Update(7));

        Assert.Equal(LedgerResult.Repeated, await AddAsync(Update(7)));
        Assert.Equal(LedgerResult.OtherContent, await AddAsync(Update(7, content: 2)));
        await Ledger.FenceAsync(Job, 1, 0, Token);
        Assert.Equal(LedgerResult.Repeated, await AddAsync(Update(7)));
        Assert.Equal(LedgerResult.OtherContent, await AddAsync(Update(7, content: 2)));

        Assert.Equal(Update(7).Content, Assert.Single(await ReadAsync(1, 0)).Content);
    }

    [Fact]
    public async Task Concurrent_repeats_count_once()
    {
        var answers = await Task.WhenAll(
            Enumerable.Range(0, 50).Select(i => AddAsync(Update(7 + (i % 2))))
        );

        Assert.Equal(2, answers.Count(answer => answer == LedgerResult.Added));
        Assert.Equal(48, answers.Count(answer => answer == LedgerResult.Repeated));
        Assert.Equal([7, 8], (await ReadAsync(1, 0)).Select(update => update.Device));
    }

    [Fact]
    public async Task Nothing_is_added_after_a_fence_nor_before_a_leaf_is_open()
    {
        await Ledger.FenceAsync(Job, 1, 0, Token);
        await Ledger.FenceAsync(Job, 1, 0, Token);
        await Ledger.FenceAsync(Job, 2, 0, Token);

        // The job repeats what it isn't sure to have done.
        await Ledger.OpenAsync(Job, 1, leaves: 2, Token);
        await Ledger.OpenAsync(Job, 2, leaves: 2, Token);

        Assert.Equal(LedgerResult.Closed, await AddAsync(Update(1)));
        Assert.Equal(LedgerResult.Closed, await AddAsync(Update(2, round: 2)));
        Assert.Equal(LedgerResult.Closed, await AddAsync(Update(3, round: 3)));
        Assert.Equal(LedgerResult.Added, await AddAsync(Update(4) with { Leaf = 1 }));
        Assert.Empty(await ReadAsync(1, 0));
    }

    [Fact]
    public async Task Updates_that_race_a_fence_are_committed_wholly_before_it_or_are_rejected()
    {
        var adds = Enumerable.Range(1, 60).Select(device => AddAsync(Update(device))).ToArray();
        await Ledger.FenceAsync(Job, 1, 0, Token);
        var there = await ReadAsync(1, 0);
        var answers = await Task.WhenAll(adds);

        Assert.Equal(
            Enumerable
                .Range(1, 60)
                .Where(device => answers[device - 1] == LedgerResult.Added)
                .Select(device => (long)device),
            there.Select(update => update.Device)
        );
        Assert.All(answers, answer =>
            Assert.True(answer is LedgerResult.Added or LedgerResult.Closed)
        );
    }

    [Fact]
    public async Task A_leaf_is_read_by_device_over_many_pages_and_without_data_on_request()
    {
        await Task.WhenAll(
            Enumerable.Range(1, 450).Select(i => AddAsync(Update(i * 7919 % 1_009)))
        );

        var read = await ReadAsync(1, 0);
        var bare = await ReadAsync(1, 0, withData: false);

        Assert.Equal(
            Enumerable.Range(1, 450).Select(i => (long)(i * 7919 % 1_009)).Order(),
            read.Select(update => update.Device)
        );
        Assert.All(read, update =>
            Assert.Equal(Update(update.Device).Inline.ToArray(), update.Inline.ToArray())
        );
        Assert.All(bare, update => Assert.True(update.Inline.IsEmpty));
        Assert.Equal(read.Select(update => update.Content), bare.Select(update => update.Content));
        Assert.Empty(await ReadAsync(1, 1));
    }

    [Fact]
    public async Task A_buffered_round_takes_updates_from_several_bases_each_once()
    {
        await Ledger.OpenAsync(Job, 5, leaves: 1, Token);
        await AddAsync(Update(7, round: 5) with { BaseRound = 3 });
        await AddAsync(Update(7, round: 5) with { BaseRound = 4 });
        await Ledger.OpenAsync(Job, 6, leaves: 1, Token);

        Assert.Equal(
            LedgerResult.Repeated,
            await AddAsync(Update(7, round: 6) with { BaseRound = 3 })
        );
        Assert.Equal([3, 4], (await ReadAsync(5, 0)).Select(update => update.BaseRound));
    }

    [Fact]
    public async Task A_fenced_leaf_keeps_the_first_result_and_an_open_one_takes_none()
    {
        var result = new LeafResult
        {
            Leaf = 1,
            Updates = 3,
            Sum = ArtifactId.Of([1]),
            Scalars = new Dictionary<string, Int128> { ["examples"] = Int128.MaxValue },
            Steps = new Dictionary<string, int> { [RoundSteps.Keys] = 4 },
        };
        await Assert.ThrowsAsync<ConflictException>(() => Ledger.SealAsync(Job, 1, result, Token));
        await Assert.ThrowsAsync<ConflictException>(() => Ledger.SealAsync(Job, 9, result, Token));
        await Ledger.FenceAsync(Job, 1, 1, Token);

        await Ledger.SealAsync(Job, 1, result, Token);
        await Ledger.SealAsync(Job, 1, result with { Updates = 4 }, Token);
        await Ledger.FenceAsync(Job, 1, 1, Token);

        var read = Assert.Single(await Ledger.FindSealedAsync(Job, 1, Token));
        Assert.Equal(result.Scalars, read.Scalars);
        Assert.Equal(result.Steps, read.Steps);
        Assert.Equal(result, read with { Scalars = result.Scalars, Steps = result.Steps });
        Assert.Empty(await Ledger.FindSealedAsync(Job, 2, Token));
    }

    [Fact]
    public async Task Deleting_content_keeps_the_responses_and_deleting_rounds_keeps_nothing()
    {
        await Ledger.OpenAsync(Job, 2, leaves: 1, Token);
        await AddAsync(Update(7));
        await AddAsync(Update(7, round: 2));

        await Ledger.ForgetAsync(Job, 2, contentOnly: true, Token);
        await Ledger.ForgetAsync(Job, 2, contentOnly: true, Token);

        Assert.Equal(LedgerResult.Repeated, await AddAsync(Update(7)));
        Assert.Equal(LedgerResult.Closed, await AddAsync(Update(8)));
        Assert.True(Assert.Single(await ReadAsync(1, 0)).Inline.IsEmpty);
        Assert.False(Assert.Single(await ReadAsync(2, 0)).Inline.IsEmpty);

        await Ledger.ForgetAsync(Job, 2, contentOnly: false, Token);

        Assert.Empty(await ReadAsync(1, 0));
        Assert.Equal(LedgerResult.Closed, await AddAsync(Update(7)));
        Assert.Single(await ReadAsync(2, 0));
    }

    private static UpdateEntry Update(long device, int round = 1, byte content = 1)
    {
        byte[] data = [content, (byte)device, (byte)(device >> 8)];
        return new UpdateEntry
        {
            Job = Job,
            BaseRound = round,
            Device = device,
            Round = round,
            Leaf = 0,
            Content = ArtifactId.Of(data),
            Bytes = data.Length,
            Inline = data,
            Facts = new UpdateMetadata { Examples = device },
        };
    }

    private Task<LedgerResult> AddAsync(UpdateEntry update) =>
        Ledger.AddAsync(update, alone: false, Token);

    private async Task<List<UpdateEntry>> ReadAsync(int round, int leaf, bool withData = true)
    {
        var read = new List<UpdateEntry>();
        await foreach (var update in Ledger.ReadAsync(Job, round, leaf, withData, Token))
            read.Add(update);
        return read;
    }
}
