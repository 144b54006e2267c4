using CsCheck;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Services.Serving.Sequences;
using static OrleansMl.Grains.Tests.Serving.Sequences.SequenceWorld;

namespace OrleansMl.Grains.Tests.Serving.Sequences;

public sealed class ModelSequenceTests(SharedSequences shared) : IClassFixture<SharedSequences>
{
    [Fact]
    public async Task A_sequence_continues_on_any_silo_and_does_not_expose_its_state()
    {
        var world = shared.World;

        Assert.Equal(1, await world.SumAsync(Request("goes-on", 1, start: true)));
        Assert.Equal(3, await world.SumAsync(Request("goes-on", 2), silo: 1));
        Assert.Equal(10, await world.SumAsync(Request("goes-on-too", 10, start: true), silo: 1));
        var answer = await world.CallAsync(Request("goes-on", 3));

        Assert.Equal(6, Accumulator.Number(Assert.Single(answer.Outputs)));
        Assert.False(answer.IsCached);
        Assert.Equal(9, await world.SumAsync(Request("goes-on", 3, end: true), silo: 1));
    }

    [Fact]
    public async Task Only_an_active_sequence_continues()
    {
        var world = shared.World;

        await RejectedAsync(world, Request("runs", 1), "was never started");
        await world.CallAsync(Request("runs", 1, start: true));
        await world.CallAsync(Request("runs", 1, end: true, id: "e"));
        await RejectedAsync(world, Request("runs", 1), "has ended");
        await world.CallAsync(Request("runs", 1, start: true));
        await world.CallAsync(Request("runs", 1, end: true));
        // Nothing of it is left.
        Assert.Equal(0, world.Stored("runs"));
        await RejectedAsync(world, Request("runs", 1), "was never started");

        Assert.Equal(5, await world.SumAsync(Request("runs", 5, start: true)));
        // A start flag in mid-sequence restarts it.
        Assert.Equal(7, await world.SumAsync(Request("runs", 7, start: true)));
    }

    [Fact]
    public async Task A_sequence_without_a_start_begins_where_the_policy_says_so()
    {
        await using var world = await SequenceWorld.StartAsync(
            Accumulator.Policy with
            {
                ImplicitStart = true,
            }
        );

        Assert.Equal(1, await world.SumAsync(Request("s", 1)));
        Assert.Equal(3, await world.SumAsync(Request("s", 2)));
    }

    [Fact]
    public async Task Sequences_are_isolated_by_caller_and_by_named_version()
    {
        var world = shared.World;
        await world.CallAsync(Request("callers", 1, start: true), caller: "one");

        await Assert.ThrowsAsync<InvalidInputException>(() =>
            world.CallAsync(Request("callers", 1), caller: "other")
        );
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            world.CallAsync(Request("callers", 1), reference: "1", caller: "one")
        );
    }

    [Fact]
    public async Task A_repeated_call_gets_the_same_response_and_is_not_applied_twice()
    {
        var world = shared.World;
        var runs = world.Model.Runs;

        foreach (var silo in new[] { 0, 1, 0 })
            Assert.Equal(
                1,
                await world.SumAsync(Request("repeated", 1, start: true, id: "a"), silo)
            );
        foreach (var silo in new[] { 1, 0 })
            Assert.Equal(3, await world.SumAsync(Request("repeated", 2, id: "b"), silo));
        // A late retry of the first request does not restart the sequence.
        Assert.Equal(1, await world.SumAsync(Request("repeated", 1, start: true, id: "a")));
        Assert.Equal(6, await world.SumAsync(Request("repeated", 3, id: "c", end: true)));
        Assert.Equal(6, await world.SumAsync(Request("repeated", 3, id: "c", end: true)));
        Assert.Equal(3, world.Model.Runs - runs);

        var error = await Assert.ThrowsAsync<ConflictException>(() =>
            world.CallAsync(Request("repeated", 4, id: "c", end: true))
        );
        Assert.Contains("had the same 'id'", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Request_ids_can_be_reused_in_a_later_sequence_of_the_same_name()
    {
        var world = shared.World;
        var runs = world.Model.Runs;
        foreach (var factor in new[] { 1f, 1f, 10f })
        {
            Assert.Equal(1, await world.SumAsync(Request("ids", 1, start: true, id: "1")));
            Assert.Equal(1 + factor, await world.SumAsync(Request("ids", factor, id: "2")));
            Assert.Equal(
                1 + 2 * factor,
                await world.SumAsync(Request("ids", factor, id: "3", end: true))
            );
        }
        Assert.Equal(9, world.Model.Runs - runs);
    }

    [Fact]
    public async Task A_numbered_call_is_applied_in_order_once_or_not_at_all()
    {
        await using var world = await SequenceWorld.StartAsync(
            Accumulator.Policy with
            {
                KeptAnswers = 2,
            }
        );
        await RejectedAsync(
            world,
            Request("s", 1, start: true, step: 2),
            "sequence_step 1 when sequence_start is set, got 2"
        );
        Assert.Equal(1, await world.SumAsync(Request("s", 1, start: true, step: 1)));
        await ConflictAsync(world, Request("s", 4, step: 3), "expected sequence_step 2, got 3");
        Assert.Equal(3, await world.SumAsync(Request("s", 2, step: 2)));
        Assert.Equal(7, await world.SumAsync(Request("s", 4, step: 3)));
        Assert.Equal(7, await world.SumAsync(Request("s", 4, step: 3)));
        Assert.Equal(3, await world.SumAsync(Request("s", 2, step: 2)));
        await ConflictAsync(
            world,
            Request("s", 5, step: 2),
            "(step 2) had the same 'id' or 'sequence_step'"
        );
        await ConflictAsync(world, Request("s", 1, step: 1), "The next step is 4");

        Assert.Equal(3, world.Model.Runs);
    }

    [Fact]
    public async Task A_call_whose_write_failed_is_applied_once_by_its_repeat()
    {
        foreach (var afterTheWrite in new[] { false, true })
        {
            var world = shared.World;
            var name = $"failed-{(afterTheWrite ? "after" : "before")}";
            await world.CallAsync(Request(name, 1, start: true, id: "a"));
            world.Cluster.Faults.Arm(1, afterTheWrite, only: "state model-sequence/");

            await Assert.ThrowsAsync<UnavailableException>(() =>
                world.CallAsync(Request(name, 2, id: "b"))
            );
            Assert.True(world.Cluster.Faults.Struck);

            Assert.Equal(
                3,
                await GrainCluster.RetryAsync(() => world.SumAsync(Request(name, 2, id: "b")))
            );
            Assert.Equal(6, await world.SumAsync(Request(name, 3, id: "c")));
        }
    }

    [Fact]
    public async Task Sequences_survive_the_silo_that_held_them()
    {
        await using var world = await SequenceWorld.StartAsync();
        const int Sequences = 20;
        for (var i = 0; i < Sequences; i++)
            await world.CallAsync(Request($"s{i}", i, start: true, id: "a"), silo: i % 2);

        await world.Cluster.Inner.KillSiloAsync(world.Cluster.Inner.Silos[1], GrainCluster.Cancel);

        for (var i = 0; i < Sequences; i++)
        {
            var request = Request($"s{i}", 1, id: "b");
            Assert.Equal(i + 1, await GrainCluster.RetryAsync(() => world.SumAsync(request)));
            Assert.Equal(i + 1, await GrainCluster.RetryAsync(() => world.SumAsync(request)));
        }
    }

    [Fact]
    public async Task Any_series_of_calls_gives_the_same_results_as_a_local_fold()
    {
        var world = shared.World;
        var sequence = 0;
        // Operations: 0 call, 1 repeat the last call, 2 deactivate, 3 end, 4 start.
        var step = Gen.Select(Gen.Int[0, 6], Gen.Int[-5, 5], Gen.Int[0, 1]);
        await step.Array[1, 20]
            .Seeded()
            .SampleAsync(
                async steps =>
                {
                    var name = $"p{Interlocked.Increment(ref sequence)}";
                    float? sum = null;
                    (InferenceRequest Request, float Sum)? last = null;
                    var call = 0;
                    foreach (var (what, value, silo) in steps)
                    {
                        if (what == 1 && last is { } again)
                        {
                            Assert.Equal(again.Sum, await world.SumAsync(again.Request, silo));
                            continue;
                        }
                        if (what == 2)
                        {
                            await world.Cluster.DeactivateAsync(
                                world.Cluster.Grains.GetGrain<IModelSequenceGrain>(
                                    $"{Accumulator.Model}/~/app/{name}"
                                )
                            );
                            continue;
                        }
                        var request = Request(
                            name,
                            value,
                            start: what == 4,
                            end: what == 3,
                            id: $"{++call}"
                        );
                        if (what != 4 && sum is null)
                        {
                            await Assert.ThrowsAsync<InvalidInputException>(() =>
                                world.CallAsync(request, silo)
                            );
                            continue;
                        }
                        sum = (what == 4 ? 0 : sum!.Value) + value;
                        last = (request, sum.Value);
                        Assert.Equal(sum.Value, await world.SumAsync(request, silo));
                        if (what == 3)
                            sum = null;
                    }
                },
                iter: 60,
                threads: 1
            );
    }

    [Fact]
    public async Task A_sequence_stays_on_the_version_that_it_began_on()
    {
        await using var world = await SequenceWorld.StartAsync();
        Assert.Equal(1, await world.SumAsync(Request("old", 1, start: true)));
        await world.RegisterAsync("c2");
        world.Forget();

        Assert.Equal(2, await world.SumAsync(Request("new", 1, start: true)));
        var answer = await world.CallAsync(Request("old", 1));

        Assert.Equal((1, 2f), (answer.Version, Accumulator.Number(answer.Outputs[0])));
        Assert.Equal(4, await world.SumAsync(Request("new", 1)));
    }

    [Fact]
    public async Task A_sequence_without_calls_expires_and_is_forgotten()
    {
        await using var world = await SequenceWorld.StartAsync();
        await world.CallAsync(Request("s", 1, start: true));
        await world.CallAsync(Request("kept", 1, start: true));
        world.Cluster.Time.Advance(TimeSpan.FromSeconds(59));
        await world.CallAsync(Request("kept", 1));
        Assert.NotEqual(0, world.Stored("s"));

        world.Cluster.Time.Advance(TimeSpan.FromSeconds(2));

        await RejectedAsync(world, Request("s", 1), "is not running");
        // The timer has fired, and gives no other signal.
        while (world.Stored("s") > 0)
            await Task.Delay(
                TimeSpan.FromMilliseconds(10),
                TimeProvider.System,
                GrainCluster.Cancel
            );
        Assert.Equal(3, await world.SumAsync(Request("kept", 1)));
    }

    [Fact]
    public async Task Sequences_beyond_the_limit_are_rejected_until_one_ends()
    {
        await using var world = await SequenceWorld.StartAsync(
            Accumulator.Policy with
            {
                MaxSequences = 2,
            }
        );
        await world.CallAsync(Request("a", 1, start: true));
        await world.CallAsync(Request("b", 1, start: true));
        await world.CallAsync(Request("b", 1, start: true));

        var error = await Assert.ThrowsAsync<OverloadedException>(() =>
            world.CallAsync(Request("c", 1, start: true))
        );
        Assert.Contains(
            "2 active sequences, and the limit is 2",
            error.Message,
            StringComparison.Ordinal
        );
        await world.CallAsync(Request("a", 1));
        await world.CallAsync(Request("b", 1, end: true));

        await LaterAsync(() => world.CallAsync(Request("c", 1, start: true)));
    }

    [Fact]
    public async Task A_failed_first_call_does_not_count_towards_the_limit()
    {
        await using var world = await SequenceWorld.StartAsync(
            Accumulator.Policy with
            {
                MaxSequences = 1,
            }
        );
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            world.CallAsync(Request("a", float.NaN, start: true))
        );

        await LaterAsync(() => world.CallAsync(Request("b", 1, start: true)));
    }

    [Fact]
    public async Task Calls_of_one_sequence_run_one_at_a_time_in_order_with_a_bounded_queue()
    {
        await using var world = await SequenceWorld.StartAsync(
            Accumulator.Policy with
            {
                MaxWaiting = 2,
            },
            silos: 1
        );
        await world.CallAsync(Request("s", 0, start: true));
        var gate = new TaskCompletionSource();
        var entered = new TaskCompletionSource();
        world.Model.Gate = _ =>
        {
            entered.TrySetResult();
            return gate.Task;
        };
        List<Task<float>> calls = [world.SumAsync(Request("s", 1))];
        await entered.Task;
        calls.Add(world.SumAsync(Request("s", 10)));
        calls.Add(world.SumAsync(Request("s", 100)));

        await Assert.ThrowsAsync<OverloadedException>(() => world.SumAsync(Request("s", 1000)));
        // Other sequences do not wait for this one.
        Assert.Equal(2, world.Model.Runs);
        gate.SetResult();

        var sums = await Task.WhenAll(calls);
        Assert.Equal([1f, 11f, 111f], sums);
    }

    [Fact]
    public async Task State_is_neither_sent_nor_shown_unless_the_policy_says_so()
    {
        await using var world = await SequenceWorld.StartAsync();
        var start = Request("s", 1, start: true);

        await RejectedAsync(
            world,
            start with
            {
                Inputs = [.. start.Inputs, Accumulator.Tensor("total", 1)],
            },
            "Remove it from the request"
        );
        await RejectedAsync(world, start with { Outputs = ["total_out"] }, "returnState");
        await RejectedAsync(
            world,
            start with
            {
                Parameters = start.Parameters with { Explain = new ExplanationRequest() },
            },
            "'explain' cannot be combined"
        );
        await world.SetAsync("p2", Accumulator.Policy with { ReturnState = true });

        Assert.Equal(2, (await world.CallAsync(start)).Outputs.Count);
        var shown = await world.CallAsync(Request("s", 1) with { Outputs = ["y"] });
        Assert.Equal("y", Assert.Single(shown.Outputs).Name);
        var asked = await world.CallAsync(Request("s", 1) with { Outputs = ["total_out"] });
        Assert.Equal("total_out", Assert.Single(asked.Outputs).Name);
    }

    [Fact]
    public async Task A_call_without_a_sequence_is_stateless_and_supplies_the_state_itself()
    {
        var world = shared.World;
        var plain = new InferenceRequest
        {
            Inputs = [Accumulator.Tensor("x", 1), Accumulator.Tensor("total", 5)],
        };

        Assert.Equal(6, await world.SumAsync(plain));
        // A plain call may come from the cache, which a sequence's never does.
        Assert.True((await world.CallAsync(plain)).IsCached);
    }

    [Fact]
    public async Task A_version_that_does_not_fit_the_policy_is_rejected_when_it_is_set_and_when_a_sequence_begins()
    {
        await using var world = await SequenceWorld.StartAsync();

        var error = await Assert.ThrowsAsync<InvalidInputException>(() =>
            world.SetAsync(
                "p2",
                new SequencePolicy
                {
                    States = [new SequenceStateSpec { Input = "h", Output = "total_out" }],
                }
            )
        );
        Assert.Contains("unknown input 'h'", error.Message, StringComparison.Ordinal);
        var model = world.Cluster.Model(Accumulator.Model);
        await model.RegisterVersionAsync(TestModels.Registration("other"), GrainCluster.Cancel);
        await model.MoveAliasAsync(
            new AliasMove
            {
                CommandId = "on",
                Alias = "champion",
                Version = 2,
                Reason = "test",
                By = "test",
            },
            GrainCluster.Cancel
        );
        world.Forget();

        await ConflictAsync(world, Request("s", 1, start: true), "sums@2 is incompatible");
    }

    [Fact]
    public async Task Calls_inside_the_cluster_share_the_state_too()
    {
        var world = shared.World;
        var predictor = world.Cluster.Grains.GetGrain<IPredictorGrain>("sums@1");

        await predictor.PredictAsync(Request("inside", 1, start: true), GrainCluster.Cancel);
        var answer = await predictor.PredictAsync(Request("inside", 2), GrainCluster.Cancel);

        Assert.Equal(3, Accumulator.Number(Assert.Single(answer.Outputs)));
    }

    private static async Task RejectedAsync(
        SequenceWorld world,
        InferenceRequest request,
        string why
    )
    {
        var error = await Assert.ThrowsAsync<InvalidInputException>(() => world.CallAsync(request));
        Assert.Contains(why, error.Message, StringComparison.Ordinal);
    }

    private static async Task ConflictAsync(
        SequenceWorld world,
        InferenceRequest request,
        string why
    )
    {
        var error = await Assert.ThrowsAsync<ConflictException>(() => world.CallAsync(request));
        Assert.Contains(why, error.Message, StringComparison.Ordinal);
    }

    // Capacity is released after the response.
    private static async Task LaterAsync(Func<Task> call)
    {
        while (true)
        {
            try
            {
                await call();
                return;
            }
            catch (OverloadedException)
            {
                await Task.Delay(
                    TimeSpan.FromMilliseconds(10),
                    TimeProvider.System,
                    GrainCluster.Cancel
                );
            }
        }
    }
}
