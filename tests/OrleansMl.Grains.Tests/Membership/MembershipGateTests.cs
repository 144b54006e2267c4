using Orleans.TestingHost;
using OrleansMl.Contracts;
using OrleansMl.Services.Membership;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Tests.Membership;

public sealed class MembershipGateTests
{
    private static readonly TaskCompletionSource TickedRepeatedly = new();

    [Fact]
    public async Task Grain_timers_keep_running_while_calls_are_rejected()
    {
        var gate = new MembershipGate(
            new(() => throw new UnavailableException("The silo is cut off.")),
            new(() => throw new UnavailableException("The silo is cut off.")),
            new(() => throw new UnavailableException("The silo is cut off.")),
            new OwnActivations(new()),
            new OwnAssemblies([new(typeof(TickingGrain).Assembly)])
        );
        var builder = new InProcessTestClusterBuilder(1);
        builder.ConfigureSilo((_, silo) => silo.AddIncomingGrainCallFilter(gate));
        await using var cluster = builder.Build();
        await cluster.DeployAsync(TestContext.Current.CancellationToken);
        var grain = cluster.Client.GetGrain<ITickingGrain>(0);

        await Assert.ThrowsAsync<UnavailableException>(grain.PingAsync);

        await TickedRepeatedly.Task.WaitAsync(TestContext.Current.CancellationToken);
    }

    [Alias("test.ticking")]
    public interface ITickingGrain : IGrainWithIntegerKey
    {
        [Alias("ping")]
        Task PingAsync();
    }

    public sealed class TickingGrain : Grain, ITickingGrain
    {
        private int _ticks;

        public override Task OnActivateAsync(CancellationToken cancellationToken)
        {
            this.RegisterGrainTimer(TickAsync, TimeSpan.Zero, TimeSpan.FromMilliseconds(10));
            return Task.CompletedTask;
        }

        public Task PingAsync() => Task.CompletedTask;

        private Task TickAsync()
        {
            if (++_ticks == 3)
                TickedRepeatedly.TrySetResult();
            return Task.CompletedTask;
        }
    }
}
