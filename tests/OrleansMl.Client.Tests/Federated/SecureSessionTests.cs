using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Client.Tests.Federated;

/// <summary>Sessions in a round whose server learns the sum alone.</summary>
public sealed class SecureSessionTests
{
    private const int Devices = 4;

    // Levels per unit, for 65,536 levels over [-1, 1].
    private const long Level = 1 << 15;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Sessions_that_mask_their_updates_give_the_server_their_weighted_sum()
    {
        await using var rounds = await SecureRounds.StartAsync(Devices);

        var outcomes = await TakePartAsync(rounds, Devices);

        Assert.All(outcomes, outcome => Assert.Equal((1, null), (outcome.Round, outcome.Refusal)));
        // 4 devices with 7 examples each, and deltas of 1/2, 1/4, 1/8 and 1/16.
        var expected = new long[FakeRounds.Layout.Elements + 1];
        Array.Fill(expected, 7 * Level * 15 / 16);
        expected[^1] = 7 * Devices;
        Assert.Equal(expected, rounds.Unmask());
    }

    [Fact]
    public async Task With_a_random_mask_only_the_sampled_positions_are_sent()
    {
        await using var rounds = await SecureRounds.StartAsync(Devices, plan => plan with { Update =
                    new DeviceEncoding
                    {
                        Encoding = UpdateEncoding.RandomMask,
                        Share = 0.5,
                        Seed = 5,
                    } });

        await TakePartAsync(rounds, Devices);

        var expected = new long[(FakeRounds.Layout.Elements + 1) / 2 + 1];
        Array.Fill(expected, 7 * Level * 15 / 16);
        expected[^1] = 7 * Devices;
        Assert.Equal(expected, rounds.Unmask());
    }

    [Fact]
    public async Task With_privacy_all_updates_have_equal_weight_and_add_their_part_of_the_noise()
    {
        const double Noise = 2;
        await using var rounds = await SecureRounds.StartAsync(Devices, plan =>
            plan with
            {
                Privacy = new DevicePrivacy { Clip = 0.5, Noise = Noise },
            }
        );

        await TakePartAsync(rounds, Devices);

        var sum = rounds.Unmask();
        Assert.Equal(Devices, sum[^1]);
        // The expected deviation is √4 · 2 · 0.5. Estimated from 17 values, it leaves this range once in a million runs.
        var deviation = Math.Sqrt(sum[..^1].Average(value => (double)value * value)) / Level;
        Assert.InRange(deviation, 0.5, 6);
    }

    [Fact]
    public async Task A_session_reveals_no_share_if_the_server_lists_a_device_twice()
    {
        await using var rounds = await SecureRounds.StartAsync(Devices);
        // Both kinds of share of one device would open its update.
        rounds.Tell = static (step, answer) => step is SecureStep.Unmask ? Twice(answer) : answer;

        var outcomes = await TakePartAsync(rounds, Devices);

        Assert.All(outcomes, outcome =>
        {
            Assert.Equal(RoundOutcome.Unsafe, outcome.Refusal);
            Assert.Contains("This device will not reveal its secret shares", outcome.Reason);
        });
    }

    [Fact]
    public async Task A_training_that_diverged_sends_no_update()
    {
        await using var rounds = await SecureRounds.StartAsync(3);
        using var client = Client(rounds);
        var sessions = await OpenAsync(client, 3);

        var outcomes = await Task.WhenAll(
            sessions.Select(session =>
                session.TakePartAsync(FakeRounds.Adds(float.PositiveInfinity), Token)
            )
        );

        Assert.All(outcomes, outcome => Assert.Equal(RoundOutcome.Unsafe, outcome.Refusal));
        Assert.Empty(rounds.Updates);
    }

    private static async Task<RoundOutcome[]> TakePartAsync(SecureRounds rounds, int devices)
    {
        using var client = Client(rounds);
        // Cancel the others when a device fails, so that the test reports that failure instead of hanging.
        using var failed = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var sessions = await OpenAsync(client, devices);
        var turns = sessions.Select(TakePartAsync).ToList();
        await foreach (var turn in Task.WhenEach(turns).WithCancellation(Token))
            if (turn.IsFaulted)
                await failed.CancelAsync();
        return await Task.WhenAll(turns);

        Task<RoundOutcome> TakePartAsync(DeviceSession session, int i) =>
            session.TakePartAsync(
                FakeRounds.Adds([
                    .. Enumerable.Repeat(MathF.ScaleB(1, -1 - i), (int)FakeRounds.Layout.Elements),
                ]),
                failed.Token
            );
    }

    private static async Task<List<DeviceSession>> OpenAsync(OrleansMlClient client, int devices)
    {
        var sessions = new List<DeviceSession>();
        for (var i = 0; i < devices; i++)
            sessions.Add(await client.Federated.OpenDeviceAsync(cancellationToken: Token));
        return sessions;
    }

    private static OrleansMlClient Client(SecureRounds rounds) =>
        new(new OrleansMlClientOptions { Endpoints = [rounds.Address], MaxRetries = 0 });

    /// <summary>Lists the survivors as dropouts too.</summary>
    private static byte[] Twice(byte[] answer)
    {
        var survivors = SafetensorsFile.Read(answer).Get("survivors");
        var builder = new SafetensorsBuilder();
        foreach (var name in (string[])["survivors", "gone"])
            survivors.Data.Span.CopyTo(builder.Add(name, survivors.Type, survivors.Shape));
        return builder.ToBytes();
    }
}
