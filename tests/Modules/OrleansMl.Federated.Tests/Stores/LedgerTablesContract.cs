using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Federated.Tests.Stores;

/// <summary>
/// Tests behavior specific to the SQL ledger: multiple processes, the label set limit, artifact references, finished rounds and secure
/// aggregation steps.
/// </summary>
public abstract class LedgerTablesContract(DatabaseProvider provider, PostgresServer postgres)
    : DatabaseTest(provider, postgres)
{
    private const string Job = "phones";

    private IUpdateLedger Ledger => Db.Get<IUpdateLedger>();

    private ISecureMessages Messages => Db.Get<ISecureMessages>();

    [Fact]
    public async Task A_large_update_and_a_sum_are_protected_from_garbage_collection_until_their_round_is_deleted()
    {
        var large = ArtifactId.Of([1]);
        var small = ArtifactId.Of([2]);
        var sum = ArtifactId.Of([3]);
        await Ledger.OpenAsync(Job, 1, leaves: 1, Token);
        await Ledger.OpenAsync(Job, 2, leaves: 1, Token);

        await Ledger.AddAsync(Update(1, large), alone: false, Token);
        await Ledger.AddAsync(Update(2, small) with { Inline = new byte[] { 2 } }, false, Token);
        await Ledger.FenceAsync(Job, 1, 0, Token);
        await Ledger.SealAsync(
            Job,
            1,
            new LeafResult
            {
                Leaf = 0,
                Updates = 2,
                Sum = sum,
            },
            Token
        );

        Assert.Equal([small], await UnreferencedAsync(large, small, sum));
        await Ledger.ForgetAsync(Job, 1, contentOnly: true, Token);
        Assert.Equal([small], await UnreferencedAsync(large, small, sum));
        await Ledger.ForgetAsync(Job, 2, contentOnly: true, Token);
        Assert.Equal(3, (await UnreferencedAsync(large, small, sum)).Count);
    }

    [Fact]
    public async Task Two_silos_that_get_the_same_uploads_write_each_once_and_none_after_the_fence()
    {
        await Ledger.OpenAsync(Job, 1, leaves: 3, Token);
        await using var other = Db.Build();
        IUpdateLedger[] silos = [Ledger, other.GetRequiredService<IUpdateLedger>()];

        // One silo gets the devices in the other's opposite order.
        var adds = silos
            .SelectMany(
                (silo, i) =>
                    Enumerable
                        .Range(1, 90)
                        .Select(n => i == 0 ? n : 91 - n)
                        .Select(device =>
                            silo.AddAsync(
                                Update(device, ArtifactId.Of([(byte)device])) with
                                {
                                    Leaf = device % 3,
                                },
                                alone: false,
                                Token
                            )
                        )
            )
            .ToArray();
        await silos[1].FenceAsync(Job, 1, 0, Token);
        var answers = await Task.WhenAll(adds);

        var there = new List<UpdateEntry>();
        for (var leaf = 0; leaf < 3; leaf++)
            await foreach (var update in Ledger.ReadAsync(Job, 1, leaf, true, Token))
                there.Add(update);
        Assert.Equal(there.Count, answers.Count(answer => answer == LedgerResult.Added));
        Assert.Equal(there.Count, there.Select(update => update.Device).Distinct().Count());
        Assert.Equal(60, there.Count(update => update.Leaf != 0));
    }

    [Fact]
    public async Task Finished_rounds_are_read_in_order_and_the_last_write_wins()
    {
        var history = Db.Get<IRoundHistory>();
        for (var round = 12; round > 0; round--)
            await history.PutAsync(Job, Round(round), Token);
        await history.PutAsync("other", Round(3), Token);

        await history.PutAsync(Job, Round(3) with { Accepted = 9, Error = "late" }, Token);

        var read = await history.ReadAsync(Job, 3, 9, Token);
        Assert.Equal(Enumerable.Range(3, 9), read.Select(round => round.Round));
        Assert.Equal((9, "late"), (read[0].Accepted, read[0].Error));
        var fourth = Round(4);
        Assert.Equal(fourth.Refused, read[1].Refused);
        Assert.Equal(fourth.Steps, read[1].Steps);
        Assert.Equal(fourth.Versions, read[1].Versions);
        Assert.Equal(
            fourth,
            read[1] with
            {
                Refused = fourth.Refused,
                Steps = fourth.Steps,
                Versions = fourth.Versions,
            }
        );
    }

    [Fact]
    public async Task A_step_takes_each_devices_message_once_and_none_after_it_closed()
    {
        await Ledger.OpenAsync(Job, 1, leaves: 1, Token);

        Assert.Equal(LedgerResult.Added, await SendAsync(step: 0, device: 7, content: 1));
        Assert.Equal(LedgerResult.Repeated, await SendAsync(step: 0, device: 7, content: 1));
        Assert.Equal(LedgerResult.OtherContent, await SendAsync(step: 0, device: 7, content: 2));
        await Messages.CloseStepAsync(Job, 1, 0, 1, Token);
        await Messages.CloseStepAsync(Job, 1, 0, 0, Token);
        Assert.Equal(LedgerResult.Repeated, await SendAsync(step: 0, device: 7, content: 1));
        Assert.Equal(LedgerResult.Closed, await SendAsync(step: 1, device: 7, content: 1));
        Assert.Equal(LedgerResult.Added, await SendAsync(step: 2, device: 7, content: 3));
        Assert.Equal(LedgerResult.Closed, await SendAsync(step: 2, device: 7, content: 3, leaf: 5));

        var read = await Messages.ReadAsync(Job, 1, 0, Token);
        Assert.Equal(1, read.Closed);
        Assert.Equal(
            [(0, 7L, 1), (2, 7L, 3)],
            read.Messages.Select(m => (m.Step, m.Device, (int)m.Content.Span[0]))
        );
        await Messages.ForgetAsync(Job, 2, Token);
        Assert.Empty((await Messages.ReadAsync(Job, 1, 0, Token)).Messages);
    }

    [Fact]
    public async Task One_label_set_too_many_is_rejected_and_known_ones_continue()
    {
        var registry = Db.Get<IDeviceRegistry>();
        Db.Options.Federated.MaxLabelSets = 3;
        for (var i = 1; i <= 3; i++)
            await registry.RegisterAsync(Secret(i), Named(i), Token);

        var error = await Assert.ThrowsAsync<OverloadedException>(() =>
            registry.RegisterAsync(Secret(4), Named(4), Token)
        );

        Assert.Contains("""{"name":"4"}""", error.Message, StringComparison.Ordinal);
        Assert.Equal(4, (await registry.RegisterAsync(Secret(4), Named(2), Token)).Number);

        static ReadOnlyMemory<byte> Secret(int i) => Enumerable.Repeat((byte)i, 16).ToArray();

        static Dictionary<string, string> Named(int i) => new() { ["name"] = $"{i}" };
    }

    private static RoundRecord Round(int round) =>
        new()
        {
            Round = round,
            Phase = RoundPhase.Done,
            Accepted = round,
            Refused = new Dictionary<string, int> { ["round_closed"] = 2 },
            OpenedAt = DateTimeOffset.UnixEpoch.AddSeconds(round),
            Steps = new Dictionary<string, int> { [RoundSteps.Task] = 5 },
            Versions = [new ModelVersionId("phones-cluster-0", round)],
        };

    private static UpdateEntry Update(long device, ArtifactId content) =>
        new()
        {
            Job = Job,
            BaseRound = 1,
            Device = device,
            Round = 1,
            Leaf = 0,
            Content = content,
            Bytes = 1,
            Facts = new UpdateMetadata { Examples = 1 },
        };

    private Task<LedgerResult> SendAsync(int step, long device, byte content, int leaf = 0) =>
        Messages.AddAsync(
            new SecureMessage
            {
                Job = Job,
                Round = 1,
                Leaf = leaf,
                Step = step,
                Device = device,
                Content = new[] { content },
            },
            Token
        );

    private Task<IReadOnlySet<ArtifactId>> UnreferencedAsync(params ArtifactId[] artifacts) =>
        Db.Get<IArtifactReferences>().FindUnreferencedAsync(artifacts, Token);
}
