using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Client.Tests.Federated;

public sealed class DeviceSessionTests
{
    private static readonly float[] Change =
    [
        .. Enumerable.Range(0, 17).Select(i => i % 3 == 0 ? 0f : (i - 8) / 16f),
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_update_contains_the_weight_delta_and_its_metadata()
    {
        await using var rounds = await FakeRounds.StartAsync();
        using var client = Client(rounds);
        var session = await client.Federated.OpenDeviceAsync(cancellationToken: Token);

        var outcome = await session.TakePartAsync(
            async (task, token) =>
            {
                Assert.Equal(rounds.Weights, task.Weights.Values);
                Assert.Equal(["dense.weight", "dense.bias"], task.Weights.Names);
                Assert.Equal([3, 4], task.Weights.ShapeOf("dense.weight"));
                Assert.Equal(rounds.Weights[12..], task.Weights["dense.bias"].ToArray());
                return await FakeRounds.Adds(Change)(task, token);
            },
            Token
        );

        Assert.Equal(42, session.Device);
        Assert.Equal("phones", outcome.Job);
        Assert.Equal(1, outcome.Round);
        using var update = rounds.LastUpdate();
        Assert.Equal(Change, FakeRounds.Read(update));
        Assert.Equal(
            [("examples", "7"), ("loss", "0.25"), ("metric.accuracy", "0.5"), ("steps", "4")],
            update.Metadata.OrderBy(m => m.Key).Select(m => (m.Key, m.Value))
        );
    }

    [Theory]
    [InlineData(UpdateEncoding.Int8, 0.01)]
    [InlineData(UpdateEncoding.Int4, 0.1)]
    public async Task Quantized_updates_are_close_to_the_weight_delta(
        UpdateEncoding encoding,
        double near
    )
    {
        await using var rounds = await FakeRounds.StartAsync();
        rounds.Plan = rounds.Plan with { Update = new DeviceEncoding { Encoding = encoding } };
        using var client = Client(rounds);
        var session = await client.Federated.OpenDeviceAsync(cancellationToken: Token);

        Assert.True((await session.TakePartAsync(FakeRounds.Adds(Change), Token)).Accepted);

        using var update = rounds.LastUpdate();
        foreach (var (expected, value) in Change.Zip(FakeRounds.Read(update)))
            Assert.Equal(expected, value, near);
    }

    [Fact]
    public async Task Values_dropped_by_top_k_are_sent_in_a_later_update()
    {
        await using var rounds = await FakeRounds.StartAsync();
        rounds.Plan = rounds.Plan with
        {
            Update = new DeviceEncoding { Encoding = UpdateEncoding.TopK, Share = 0.5 },
        };
        using var client = Client(rounds);
        var session = await client.Federated.OpenDeviceAsync(cancellationToken: Token);

        await session.TakePartAsync(FakeRounds.Adds(Change), Token);
        using var first = rounds.LastUpdate();
        // A rejected update leaves the residual unchanged.
        rounds.Rejection = (409, UpdateRefusals.RoundClosed);
        await session.TakePartAsync(FakeRounds.Adds(), Token);
        rounds.Rejection = null;
        await session.TakePartAsync(FakeRounds.Adds(), Token);
        using var second = rounds.LastUpdate();

        var (sent, rest) = (FakeRounds.Read(first), FakeRounds.Read(second));
        Assert.Equal(9, sent.Count(value => value != 0));
        Assert.Equal(Change, sent.Zip(rest, (a, b) => a + b));
    }

    [Fact]
    public async Task Scaffolds_controls_follow_its_second_option()
    {
        await using var rounds = await FakeRounds.StartAsync();
        rounds.Plan = rounds.Plan with { Strategy = "scaffold", Control = true };
        using var client = Client(rounds);
        var session = await client.Federated.OpenDeviceAsync(cancellationToken: Token);
        var corrections = new List<float[]>();
        LocalTraining training = (task, token) =>
        {
            corrections.Add(task.Correction.ToArray());
            return FakeRounds.Adds(Change)(task, token);
        };

        await session.TakePartAsync(training, Token);
        using var first = rounds.LastUpdate();
        rounds.Control = [.. Change.Select(value => value * 3)];
        await session.TakePartAsync(training, Token);
        using var second = rounds.LastUpdate();

        // cᵢ⁺ = cᵢ − c + (x − y) / (K·η), with K = 4 steps, η = 0.5; both controls begin with 0.
        float[] own = [.. Change.Select(value => -value / 2)];
        Assert.Equal(Change, FakeRounds.Read(second));
        Assert.Equal(own, FakeRounds.Read(first, 1));
        Assert.Equal(
            own.Zip(rounds.Control, (mine, common) => mine - common),
            FakeRounds.Read(second, 1)
        );
        Assert.All(corrections[0], value => Assert.Equal(0, value));
        Assert.Equal(rounds.Control.Zip(own, (common, mine) => common - mine), corrections[1]);
    }

    [Theory]
    [InlineData(UpdateEncoding.TopK)]
    [InlineData(UpdateEncoding.RandomMask)]
    [InlineData(UpdateEncoding.Int4)]
    public async Task A_compressed_control_variate_changes_by_what_the_server_received(
        UpdateEncoding encoding
    )
    {
        await using var rounds = await FakeRounds.StartAsync();
        rounds.Plan = rounds.Plan with
        {
            Strategy = "scaffold",
            Control = true,
            Update = new DeviceEncoding { Encoding = encoding, Share = 0.25 },
        };
        using var client = Client(rounds);
        var session = await client.Federated.OpenDeviceAsync(cancellationToken: Token);
        float[] correction = [];

        await session.TakePartAsync(FakeRounds.Adds(Change), Token);
        using var first = rounds.LastUpdate();
        rounds.Control = FakeRounds.Read(first, 1);
        await session.TakePartAsync(
            (task, token) =>
            {
                correction = task.Correction.ToArray();
                return FakeRounds.Adds(Change)(task, token);
            },
            Token
        );

        // With a single device, c equals cᵢ and there is no drift to correct.
        Assert.Equal(Change.Length, correction.Length);
        Assert.All(correction, value => Assert.InRange(value, -1e-6f, 1e-6f));
    }

    [Fact]
    public async Task A_device_clips_its_update_if_the_plan_requires_it()
    {
        await using var rounds = await FakeRounds.StartAsync();
        rounds.Plan = rounds.Plan with { Privacy = new DevicePrivacy { Clip = 0.5 } };
        using var client = Client(rounds);
        var session = await client.Federated.OpenDeviceAsync(cancellationToken: Token);

        await session.TakePartAsync(FakeRounds.Adds(3, 0, 4), Token);

        using var update = rounds.LastUpdate();
        var sent = FakeRounds.Read(update);
        Assert.Equal(0.3, sent[0], 1e-6);
        Assert.Equal(0.4, sent[2], 1e-6);
    }

    [Fact]
    public async Task Local_privacy_adds_noise_with_the_planned_standard_deviation()
    {
        await using var rounds = await FakeRounds.StartAsync();
        rounds.Plan = rounds.Plan with
        {
            Privacy = new DevicePrivacy { Clip = 0.5, Noise = 3 },
        };
        using var client = Client(rounds);
        var session = await client.Federated.OpenDeviceAsync(cancellationToken: Token);
        var sent = new List<float>();

        for (var round = 0; round < 40; round++)
        {
            await session.TakePartAsync(FakeRounds.Adds(), Token);
            using var update = rounds.LastUpdate();
            sent.AddRange(FakeRounds.Read(update));
        }

        // With 680 samples, the standard deviation has a standard error of 2.7%.
        Assert.InRange(Math.Sqrt(sent.Average(value => value * value)), 1.2, 1.8);
        Assert.InRange(sent.Average(), -0.4, 0.4);
        Assert.Equal(sent.Count, sent.Distinct().Count());
        using var last = rounds.LastUpdate();
        Assert.Equal([("examples", "1")], last.Metadata.Select(pair => (pair.Key, pair.Value)));
    }

    [Fact]
    public async Task Local_privacy_does_not_send_a_diverged_update()
    {
        await using var rounds = await FakeRounds.StartAsync();
        rounds.Plan = rounds.Plan with
        {
            Privacy = new DevicePrivacy { Clip = 0.5, Noise = 1 },
        };
        using var client = Client(rounds);
        var session = await client.Federated.OpenDeviceAsync(cancellationToken: Token);

        var outcome = await session.TakePartAsync(FakeRounds.Adds(float.NaN, 100), Token);

        Assert.Equal(RoundOutcome.Unsafe, outcome.Refusal);
        Assert.DoesNotContain(rounds.Gateway.Requests, request => request.Method == "PUT");
    }

    [Theory]
    [InlineData("fedavg")]
    [InlineData("scaffold")]
    public async Task Private_weights_stay_on_the_device_and_are_trained_further(string strategy)
    {
        await using var rounds = await FakeRounds.StartAsync();
        rounds.Head = [1, 2, 3];
        rounds.Plan = rounds.Plan with { Strategy = strategy, Control = strategy == "scaffold" };
        using var client = Client(rounds);
        var session = await client.Federated.OpenDeviceAsync(cancellationToken: Token);
        var heads = new List<float[]>();
        LocalTraining training = (task, token) =>
        {
            var head = task.Weights["head.weight"];
            heads.Add([.. head]);
            head[0] += 10;
            return FakeRounds.Adds(Change)(task, token);
        };

        await session.TakePartAsync(training, Token);
        using var update = rounds.LastUpdate();
        // A round that didn't count changes nothing here either.
        rounds.Rejection = (409, UpdateRefusals.RoundClosed);
        await session.TakePartAsync(training, Token);
        rounds.Rejection = null;
        await session.TakePartAsync(training, Token);

        Assert.Equal(Change, FakeRounds.Read(update));
        Assert.Equal(
            [
                [1, 2, 3],
                [11, 2, 3],
                [11, 2, 3],
            ],
            heads
        );
    }

    [Theory]
    [InlineData(409, "round_closed")]
    [InlineData(422, "norm")]
    [InlineData(403, "not_selected")]
    public async Task A_rejected_update_is_an_outcome_and_no_error(int status, string reason)
    {
        await using var rounds = await FakeRounds.StartAsync();
        rounds.Rejection = (status, reason);
        using var client = Client(rounds);
        var session = await client.Federated.OpenDeviceAsync(cancellationToken: Token);

        var outcome = await session.TakePartAsync(FakeRounds.Adds(Change), Token);

        Assert.False(outcome.Accepted);
        Assert.Equal(reason, outcome.Refusal);
        Assert.Equal("it ended", outcome.Reason);
    }

    [Fact]
    public async Task An_expired_token_is_renewed_with_the_secret()
    {
        await using var rounds = await FakeRounds.StartAsync();
        rounds.Gateway.On("POST", "/fl/v1/check-in", (context, count) => count == 1
                ? FakeGateway.Json(
                    context,
                    new
                    {
                        error = "it ran out",
                        code = "unauthorized",
                        reason = "expired",
                    },
                    401
                )
                : rounds.OfferAsync(context));
        using var client = Client(rounds);
        var session = await client.Federated.OpenDeviceAsync(
            new() { EnrolmentToken = "omle_x" },
            Token
        );

        Assert.True((await session.TakePartAsync(FakeRounds.Adds(Change), Token)).Accepted);

        var registered = rounds.Gateway.Requests.Where(r => r.Path == "/fl/v1/devices").ToList();
        Assert.Equal(2, registered.Count);
        Assert.Equal(registered[0].Text, registered[1].Text);
        Assert.Equal("Bearer omle_x", registered[0].Headers["Authorization"]);
        Assert.DoesNotContain("Authorization", registered[1].Headers.Keys);
        Assert.Equal(
            ["Bearer omld_1", "Bearer omld_2"],
            rounds
                .Gateway.Requests.Where(r => r.Path == "/fl/v1/check-in")
                .Select(r => r.Headers["Authorization"])
        );
    }

    [Fact]
    public async Task The_same_store_gives_the_same_device_identity()
    {
        await using var rounds = await FakeRounds.StartAsync();
        using var client = Client(rounds);
        var store = new MemoryDeviceStore();

        await client.Federated.OpenDeviceAsync(new() { Store = store }, Token);
        await client.Federated.OpenDeviceAsync(new() { Store = store }, Token);
        await client.Federated.OpenDeviceAsync(cancellationToken: Token);

        var said = rounds.Gateway.Requests.Select(r => r.Text).ToList();
        Assert.Equal(said[0], said[1]);
        Assert.NotEqual(said[0], said[2]);
    }

    [Fact]
    public async Task Weights_that_are_not_the_announced_ones_are_rejected()
    {
        await using var rounds = await FakeRounds.StartAsync();
        rounds.Gateway.On("GET", "/fl/v1/tasks/t1/weights", (context, _) =>
            context.Response.Body.WriteAsync(new byte[100], context.RequestAborted).AsTask()
        );
        using var client = Client(rounds);
        var session = await client.Federated.OpenDeviceAsync(cancellationToken: Token);

        var error = await Assert.ThrowsAsync<OrleansMlException>(() =>
            session.TakePartAsync(FakeRounds.Adds(Change), Token)
        );

        Assert.Contains("The weights have the SHA-256", error.Message);
    }

    [Fact]
    public async Task A_device_returns_at_the_time_that_the_server_specified()
    {
        await using var rounds = await FakeRounds.StartAsync();
        rounds.Gateway.On("POST", "/fl/v1/check-in", (context, count) =>
        {
            if (count == 3)
                return rounds.OfferAsync(context);
            if (count == 2)
                return FakeGateway.Json(
                    context,
                    new CheckInResponse { RetryAfterSeconds = 47, Reason = "no round is open" }
                );
            context.Response.Headers.RetryAfter = "7";
            return FakeGateway.Error(context, 503, "unavailable", "the silo leaves");
        });
        var clock = new ManualClock();
        using var client = Client(rounds, clock);
        var session = await client.Federated.OpenDeviceAsync(cancellationToken: Token);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var outcomes = new List<RoundOutcome>();

        var run = session.RunAsync(
            FakeRounds.Adds(Change),
            outcome =>
            {
                outcomes.Add(outcome);
                if (outcome.Accepted)
                    stop.Cancel();
            },
            stop.Token
        );
        await clock.PassAsync(due => due.TotalSeconds is >= 7 and <= 8.75);
        await clock.PassAsync(due => due == TimeSpan.FromSeconds(47));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run);
        Assert.Equal(
            ["the silo leaves", "no round is open", null],
            outcomes.Select(outcome => outcome.Reason)
        );
    }

    private static OrleansMlClient Client(FakeRounds rounds, TimeProvider? time = null) =>
        new(
            new OrleansMlClientOptions
            {
                Endpoints = [rounds.Gateway.Address],
                MaxRetries = 0,
                TimeProvider = time ?? TimeProvider.System,
            }
        );
}
