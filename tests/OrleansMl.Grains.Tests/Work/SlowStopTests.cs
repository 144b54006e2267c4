using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Tests.Work;

/// <summary>Cancellation of a task that needs time to stop, such as a script that saves a checkpoint on SIGTERM.</summary>
public sealed class SlowStopTests
{
    [Theory]
    [InlineData(20, false)]
    [InlineData(600, true)]
    public async Task A_cancelled_attempt_has_one_lease_period_to_stop(int seconds, bool isLost)
    {
        var stopping = new Stopping();
        await using var world = await WorkWorld.StartAsync(services =>
        {
            services.AddSingleton(stopping);
            services.AddWork<SlowWork>("slow", options => options.Slots = _ => 1);
            services.Configure<TrainingPoolOptions>(options =>
            {
                options.ReconcilePeriod = TimeSpan.FromSeconds(1);
                options.LeaseExpiry = TimeSpan.FromSeconds(300);
            });
        });
        var spec = new WorkSpec { Kind = "slow", Document = $"{{ seconds: {seconds} }}" };
        await world.Work("w").SubmitAsync(spec, GrainCluster.Cancel);
        await world.DriveAsync("w", WorkPhase.Running);

        var task = await world.Work("w").CancelAsync(GrainCluster.Cancel);

        // DriveAsync would stop the clock until the pool's call has returned, and that call waits for the attempt's end.
        // The clock runs only while the attempt waits for it, so that a slow machine cannot use up the lease period.
        while (task.Phase is not WorkPhase.Cancelled)
        {
            if (stopping.Wait is { IsCompleted: false })
                world.Cluster.Time.Advance(TimeSpan.FromSeconds(1));
            await Task.Delay(
                TimeSpan.FromMilliseconds(5),
                TimeProvider.System,
                GrainCluster.Cancel
            );
            task = await world.GetAsync("w");
        }
        Assert.Equal(isLost, Assert.Single(task.Attempts).Outcome is AttemptOutcome.LeaseLost);
    }

    internal sealed record Delay
    {
        [Key("Seconds from the cancellation to the end of the attempt.")]
        [Range(1, 3_600)]
        public required int Seconds { get; init; }
    }

    internal sealed class Stopping
    {
        public Task? Wait { get; set; }
    }

    internal sealed class SlowWork(TimeProvider time, Stopping stopping) : IWork<Delay, Delay>
    {
        public async Task<Delay> RunAsync(WorkContext<Delay, Delay> work, CancellationToken stop)
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, time, stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            stopping.Wait = Task.Delay(
                TimeSpan.FromSeconds(work.Document.Seconds),
                time,
                CancellationToken.None
            );
            await stopping.Wait;
            throw new OperationCanceledException(stop);
        }
    }
}
