using System.Buffers;
using System.Collections.Immutable;
using System.IO.Pipelines;
using System.Net;
using System.Reflection;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Orleans.Configuration;
using Orleans.Serialization;
using OrleansMl.Services.Membership;

namespace OrleansMl.Grains.Tests.Membership;

public sealed class RestartedPeerCheckTests : IDisposable
{
    private static readonly SiloAddress Former = SiloAddress.New(IPAddress.Loopback, 1, 1);
    private static readonly SiloAddress Successor = SiloAddress.New(IPAddress.Loopback, 1, 2);
    private static readonly SiloAddress Other = SiloAddress.New(IPAddress.Loopback, 2, 1);

    private readonly ServiceProvider _services = new ServiceCollection()
        .AddSerializer()
        .BuildServiceProvider();
    private readonly ScriptedMembership _membership = new();
    private readonly FakeTimeProvider _time = new();
    private readonly Pipe _fromPeer = new(
        new PipeOptions(readerScheduler: PipeScheduler.Inline, useSynchronizationContext: false)
    );
    private byte[]? _passedOn;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _services.Dispose();

    [Fact]
    public async Task A_connection_that_reaches_a_successor_is_rejected_and_the_membership_is_reloaded()
    {
        _membership.Publish((Former, SiloStatus.Active), (Other, SiloStatus.Active));
        var handshake = new TaskCompletionSource();
        var connecting = ConnectAsync(handshake.Task);

        // Orleans has already chosen the former address, so this news comes too late.
        _membership.Publish((Former, SiloStatus.Dead), (Successor, SiloStatus.Joining));
        handshake.SetResult();
        await SendAsync(await PreambleOfAsync(Successor));

        await Assert.ThrowsAsync<ConnectionAbortedException>(() => connecting);
        Assert.Equal(1, _membership.Refreshes);
    }

    [Theory]
    [InlineData(SiloStatus.Active, 1)]
    [InlineData(SiloStatus.Dead, 2)]
    public async Task Any_other_connection_is_passed_on_with_its_preamble_unread(
        SiloStatus former,
        int generation
    )
    {
        _membership.Publish((Former, former), (Other, SiloStatus.Active));
        var preamble = await PreambleOfAsync(SiloAddress.New(Former.Endpoint, generation));

        var connecting = ConnectAsync();
        await SendAsync(preamble);
        await connecting;

        Assert.Equal(preamble, _passedOn);
        Assert.Equal(0, _membership.Refreshes);
    }

    [Theory]
    [InlineData(new byte[] { 255, 255, 255, 127 })]
    [InlineData(new byte[] { 1, 0, 0, 0, 255 })]
    [InlineData(new byte[] { 9, 0, 0, 0, 32 })]
    public async Task A_malformed_or_unfinished_preamble_is_left_to_Orleans(byte[] sent)
    {
        _membership.Publish((Former, SiloStatus.Active));

        var connecting = ConnectAsync();
        await SendAsync(sent);
        _time.Advance(new ConnectionOptions().OpenConnectionTimeout);
        await _fromPeer.Writer.CompleteAsync();
        await connecting;

        Assert.Equal(sent, _passedOn);
    }

    private static DefaultConnectionContext Connection(PipeReader input, PipeWriter output) =>
        new() { Transport = new Transport(input, output) };

    private async Task ConnectAsync(Task? handshake = null)
    {
        var check = new RestartedPeerCheck(
            _membership,
            _services.GetRequiredService<Serializer>(),
            Options.Create(new ConnectionOptions()),
            _time,
            NullLogger<RestartedPeerCheck>.Instance
        );
        await using var connection = Connection(_fromPeer.Reader, new Pipe().Writer);
        await RestartedPeerCheck.RecordView(_membership)(async context =>
        {
            await (handshake ?? Task.CompletedTask);
            await check.OnConnectionAsync(context, ReadAsync);
        })(connection);

        async Task ReadAsync(ConnectionContext context) =>
            _passedOn = (await context.Transport.Input.ReadAsync(Token)).Buffer.ToArray();
    }

    // TCP may split the bytes anywhere.
    private async Task SendAsync(byte[] bytes)
    {
        for (var index = 0; index < bytes.Length; index++)
            await _fromPeer.Writer.WriteAsync(bytes.AsMemory(index, 1), Token);
    }

    // Orleans' own code writes it, so that the tests fail if a new version changes the format.
    private async Task<byte[]> PreambleOfAsync(SiloAddress silo)
    {
        static Type Find(string name) =>
            Type.GetType($"Orleans.Runtime.Messaging.{name}, Orleans.Core", throwOnError: true)!;

        var (type, helper) = (Find("ConnectionPreamble"), Find("ConnectionPreambleHelper"));
        var preamble = Activator.CreateInstance(type);
        type.GetProperty("NodeIdentity")!.SetValue(preamble, GrainId.Create("silo", "link"));
        type.GetProperty("SiloAddress")!.SetValue(preamble, silo);
        type.GetProperty("ClusterId")!.SetValue(preamble, "test");

        var pipe = new Pipe();
        await using var connection = Connection(pipe.Reader, pipe.Writer);
        var write = helper.GetMethod("Write", BindingFlags.Instance | BindingFlags.NonPublic)!;
        var writer = ActivatorUtilities.CreateInstance(_services, helper);
        await (ValueTask)write.Invoke(writer, [connection, preamble])!;
        return (await pipe.Reader.ReadAsync(Token)).Buffer.ToArray();
    }

    private sealed record Transport(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    private sealed class ScriptedMembership : IClusterMembershipService
    {
        public int Refreshes { get; private set; }

        public ClusterMembershipSnapshot CurrentSnapshot { get; private set; } = null!;

        public IAsyncEnumerable<ClusterMembershipSnapshot> MembershipUpdates =>
            throw new NotSupportedException();

        public void Publish(params (SiloAddress Silo, SiloStatus Status)[] members) =>
            CurrentSnapshot = new(
                members.ToImmutableDictionary(
                    member => member.Silo,
                    member => new ClusterMember(member.Silo, member.Status, "silo")
                ),
                default
            );

        public ValueTask Refresh(
            MembershipVersion minimumVersion = default,
            CancellationToken cancellationToken = default
        )
        {
            Refreshes++;
            return default;
        }

        public Task<bool> TryKill(SiloAddress siloAddress) => throw new NotSupportedException();
    }
}
