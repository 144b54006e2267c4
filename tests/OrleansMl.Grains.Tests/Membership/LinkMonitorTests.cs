using System.Collections.Immutable;
using System.Net;
using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Membership;

namespace OrleansMl.Grains.Tests.Membership;

public sealed class LinkMonitorTests
{
    private static readonly SiloAddress Here = SiloAddress.New(IPAddress.Loopback, 1, 1);
    private static readonly SiloAddress Other = SiloAddress.New(IPAddress.Loopback, 2, 1);
    private static readonly SiloAddress Third = SiloAddress.New(IPAddress.Loopback, 3, 1);

    private readonly ScriptedFence _fence = new();
    private readonly ScriptedCluster _cluster = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Without_its_peers_a_silo_serves_a_call_only_after_a_new_database_probe(
        bool isFenced
    )
    {
        var time = new FakeTimeProvider { AutoAdvanceAmount = TimeSpan.FromTicks(1) };
        var monitor = new LinkMonitor(
            _cluster,
            _fence,
            new ClusterLinks(),
            new OwnActivations(new()),
            new SlowCalls(),
            TimeSpan.FromSeconds(10),
            time,
            NullLogger<LinkMonitor>.Instance
        );
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var running = monitor.RunAsync(stop.Token);
        var earlier = await _fence.Probes.Reader.ReadAsync(Token);

        var confirmation = monitor.ConfirmAsync();
        earlier.SetResult(false);
        var later = await _fence.Probes.Reader.ReadAsync(Token);
        Assert.False(confirmation.IsCompleted);
        later.SetResult(isFenced);

        var error = await Record.ExceptionAsync(() => confirmation);
        Assert.Equal(isFenced ? typeof(UnavailableException) : null, error?.GetType());
        await stop.CancelAsync();
        await running;
    }

    [Fact]
    public void A_call_is_slow_from_the_end_of_its_first_full_period_until_it_ends()
    {
        var calls = new SlowCalls();
        var (slow, quick) = (new TaskCompletionSource(), new TaskCompletionSource());

        calls.Track(slow.Task);
        Assert.False(calls.EndPeriod());
        Assert.True(calls.EndPeriod());
        calls.Track(quick.Task);
        Assert.True(calls.EndPeriod());

        slow.SetCanceled(Token);
        quick.SetResult();
        Assert.False(calls.EndPeriod());
    }

    [Fact]
    public async Task Dead_and_vanished_silos_are_fenced_once_and_a_failure_is_retried()
    {
        var fencing = new DeadSiloFencing(
            _cluster,
            _cluster,
            _fence,
            NullLogger<DeadSiloFencing>.Instance
        );
        _cluster.Publish((Other, SiloStatus.Active), (Third, SiloStatus.ShuttingDown));
        await fencing.EnsureAsync();
        Assert.Empty(_fence.Fenced);

        _cluster.Publish((Other, SiloStatus.Dead));
        _fence.IsFailing = true;
        await Assert.ThrowsAsync<UnavailableException>(fencing.EnsureAsync);
        _fence.IsFailing = false;
        await fencing.EnsureAsync();
        _cluster.Publish((Other, SiloStatus.Dead));
        await fencing.EnsureAsync();

        Assert.Equal([Other.ToParsableString(), Third.ToParsableString()], _fence.Fenced.Order());
    }

    private sealed class ScriptedFence : ISiloFence
    {
        public Channel<TaskCompletionSource<bool?>> Probes { get; } =
            Channel.CreateUnbounded<TaskCompletionSource<bool?>>();

        public List<string> Fenced { get; } = [];

        public bool IsFailing { get; set; }

        public Task FenceAsync(
            IReadOnlyCollection<string> silos,
            CancellationToken cancellationToken
        )
        {
            if (IsFailing)
                throw new UnavailableException("The database is unavailable.");

            Fenced.AddRange(silos);
            return Task.CompletedTask;
        }

        public Task SuspendAsync(string silo, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public Task DrainAsync(CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public Task ResumeAsync(CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public Task<bool?> ProbeAsync(CancellationToken cancellationToken)
        {
            var probe = new TaskCompletionSource<bool?>();
            Probes.Writer.TryWrite(probe);
            return probe.Task.WaitAsync(cancellationToken);
        }
    }

    /// <summary>A cluster whose other silos never respond.</summary>
    private sealed class ScriptedCluster : ILinkPeers, IClusterMembershipService, ILocalSiloDetails
    {
        private long _version;

        public SiloAddress Self => Here;

        public IReadOnlyDictionary<SiloAddress, string> Members { get; } =
            new Dictionary<SiloAddress, string> { [Here] = "here", [Other] = "other" };

        public ClusterMembershipSnapshot CurrentSnapshot { get; private set; } = null!;

        public IAsyncEnumerable<ClusterMembershipSnapshot> MembershipUpdates =>
            throw new NotSupportedException();

        public string Name => "here";

        public string ClusterId => "test";

        public string DnsHostName => "localhost";

        public SiloAddress SiloAddress => Here;

        public SiloAddress GatewayAddress => Here;

        public void Publish(params (SiloAddress Silo, SiloStatus Status)[] members) =>
            CurrentSnapshot = new(
                members.ToImmutableDictionary(
                    member => member.Silo,
                    member => new ClusterMember(member.Silo, member.Status, "silo")
                ),
                new MembershipVersion(++_version)
            );

        public Task<LinkReport?> ProbeAsync(SiloAddress silo) =>
            new TaskCompletionSource<LinkReport?>().Task;

        public Task EvictAsync(SiloAddress silo) => throw new NotSupportedException();

        public Task RefreshAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public ValueTask Refresh(
            MembershipVersion minimumVersion = default,
            CancellationToken cancellationToken = default
        ) => default;

        public Task<bool> TryKill(SiloAddress siloAddress) => throw new NotSupportedException();
    }
}
