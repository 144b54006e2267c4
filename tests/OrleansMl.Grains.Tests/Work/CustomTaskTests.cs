using System.ComponentModel.DataAnnotations;
using System.Text.Json;
using Orleans.Runtime;
using Orleans.Runtime.Placement;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Extensibility;
using OrleansMl.Contracts.Work;
using OrleansMl.Grains.Tests.Flows;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Services.Extensibility;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Work.Custom;

namespace OrleansMl.Grains.Tests.Work;

public sealed class CustomTaskTests
{
    [Fact]
    public async Task A_silo_without_the_type_accepts_validates_and_chains_its_tasks_but_never_runs_them()
    {
        var configured = 0;
        await using var world = await WorkWorld.StartAsync(
            services =>
            {
                var hasType = Interlocked.Increment(ref configured) == 1;
                services.AddOrleansMlFlows(options => options.Slots = _ => hasType ? 0 : 1);
                if (hasType)
                    services.AddCustomTask<DoubleTask>("double", new());
            },
            new TestSilo("serve,train", ["cpu:0"]),
            new TestSilo("serve,train", ["cpu:0"])
        );

        foreach (var silo in world.Cluster.Inner.Silos)
        {
            RequestContext.Set(IPlacementDirector.PlacementHintKey, silo.SiloAddress);
            var id = $"on-{silo.SiloAddress.Endpoint.Port}";
            await world.Work(id).GetAsync(GrainCluster.Cancel);
            RequestContext.Clear();

            var invalid = await Assert.ThrowsAsync<InvalidInputException>(() =>
                SubmitAsync(world, id, "valeu: 1")
            );
            await SubmitAsync(world, id, "value: 4");
            var done = await world.DriveAsync(id, WorkPhase.Succeeded);

            Assert.Contains("did you mean 'value'?", invalid.Message);
            Assert.Equal((1, """{"doubledValue":8}"""), (done.Attempt, done.Result));
        }

        await FlowWorld.SetAsync(
            world,
            """
            steps:
              first: { do: double, with: { value: 3 } }
              second: { do: double, with: { value: "${first.doubled_value}" } }
            """
        );
        var run = await FlowWorld.Flow(world).RunAsync("once", ask: null, GrainCluster.Cancel);
        var ended = await world.DriveAsync(run.Job!, WorkPhase.Succeeded);

        Assert.Contains("""{"doubledValue":12}""", ended.Result);
    }

    [Fact]
    public async Task A_cancelled_task_resumes_from_its_checkpoint()
    {
        await using var world = await WorkWorld.StartAsync(services =>
            services.AddCustomTask<DoubleTask>("double", new())
        );
        await SubmitAsync(world, "w", "{ value: 5, wait_after_checkpoint: true }");
        await world.DriveAsync("w", task => task.Checkpoint is not null);

        await world.Work("w").CancelAsync(GrainCluster.Cancel);
        await world.DriveAsync("w", WorkPhase.Cancelled);
        await world.Work("w").ResumeAsync(GrainCluster.Cancel);
        var done = await world.DriveAsync("w", WorkPhase.Succeeded);

        Assert.Equal((2, """{"doubledValue":10}"""), (done.Attempt, done.Result));
    }

    [Theory]
    [InlineData("train")]
    [InlineData("cpu")]
    public async Task A_silo_does_not_start_with_a_built_in_name(string name)
    {
        var error = await Assert.ThrowsAnyAsync<Exception>(() =>
            WorkWorld.StartAsync(services => services.AddCustomTask<DoubleTask>(name, new()))
        );

        Assert.Contains($"'{name}' is built in", error.Message);
    }

    [Theory]
    [InlineData("{}", "'value'")]
    [InlineData("value: many", "value: expected a value of type Int32, got \"many\"")]
    [InlineData("value: 101", "between 1 and 100")]
    [InlineData("{ value: 1, Value: 2 }", "given twice")]
    [InlineData("""{"value": 1, "value": 2}""", "Duplicate key")]
    [InlineData("[1]", "expected a mapping")]
    public void An_invalid_input_is_explained(string document, string expected) =>
        Assert.Contains(
            expected,
            Assert
                .Throws<InvalidInputException>(() => TaskInput.Read<Input>("double", document))
                .Message
        );

    [Fact]
    public void A_serialized_record_arrives_unchanged()
    {
        var order = new Order(
            Guid.AllBitsSet,
            1234567890.123456789012m,
            new(2026, 1, 5),
            DayOfWeek.Friday,
            "😀",
            new(7)
        );

        Assert.Equal(order, TaskInput.Read<Order>("order", JsonSerializer.Serialize(order)));
    }

    private static Task<WorkSnapshot> SubmitAsync(WorkWorld world, string id, string document) =>
        world
            .Work(id)
            .SubmitAsync(new() { Kind = "double", Document = document }, GrainCluster.Cancel);

    private sealed record Order(
        Guid Id,
        decimal Amount,
        DateOnly Date,
        DayOfWeek Day,
        string Note,
        Input Nested
    );

    private sealed record Input([Range(1, 100)] int Value, bool WaitAfterCheckpoint = false);

    private sealed record Output(int DoubledValue);

    private sealed class DoubleTask : IOrleansMlTask<Input, Output>
    {
        public async Task<Output> RunAsync(
            Input input,
            ITaskContext context,
            CancellationToken cancellationToken
        )
        {
            if (context.GetCheckpoint<int?>() is { } saved)
                return new(saved);

            await context.SaveCheckpointAsync(input.Value * 2);
            if (input.WaitAfterCheckpoint)
                await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
            return new(context.GetCheckpoint<int>());
        }
    }
}
