using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Runtime.Messaging;
using Orleans.Serialization;

namespace OrleansMl.Services.Membership;

/// <summary>
/// Rejects an outbound connection that was meant for a silo's former process, but reached its successor at the same endpoint. Orleans would
/// use it for both, and close it 10 s after it learns of the death. The calls in transit would then be lost, and wait for their timeout.
/// </summary>
internal sealed partial class RestartedPeerCheck(
    IClusterMembershipService membership,
    Serializer serializer,
    IOptions<ConnectionOptions> options,
    TimeProvider time,
    ILogger<RestartedPeerCheck> logger
) : IConnectionMiddleware
{
    /// <summary>
    /// Returns a middleware that must precede this one and any handshake. It records the view in which Orleans chose the address, because the
    /// news of the death often arrives before the successor responds.
    /// </summary>
    public static Func<ConnectionDelegate, ConnectionDelegate> RecordView(
        IClusterMembershipService membership
    ) =>
        next =>
            context =>
            {
                context.Features.Set(membership.CurrentSnapshot);
                return next(context);
            };

    public async Task OnConnectionAsync(ConnectionContext context, ConnectionDelegate next)
    {
        var members = context.Features.Get<ClusterMembershipSnapshot>()!.Members.Values;

        // The peer uses a connection once it has this silo's preamble, so a later rejection could lose its messages too.
        if (
            await IdentifyAsync(context) is { } peer
            && members.FirstOrDefault(member => IsReplacedBy(member, peer)) is { } former
        )
        {
            // Orleans sends no gossip to a silo whose clock is behind, because its heartbeats look overdue.
            membership.Refresh(default, CancellationToken.None).AsTask().Ignore();
            throw new ConnectionAbortedException(
                $"Silo {former.SiloAddress} was restarted as {peer}."
            );
        }

        await next(context);
    }

    private static bool IsReplacedBy(ClusterMember member, SiloAddress peer) =>
        member.Status != SiloStatus.Dead
        && member.SiloAddress.Endpoint.Equals(peer.Endpoint)
        && !member.SiloAddress.Equals(peer);

    private async Task<SiloAddress?> IdentifyAsync(ConnectionContext context)
    {
        // After this time, Orleans has given up its attempt, and files the connection only under the address that the peer announces.
        using var timeout = new CancellationTokenSource(options.Value.OpenConnectionTimeout, time);
        try
        {
            var input = context.Transport.Input;
            return (await PeerPreamble.PeekAsync(input, serializer, timeout.Token))?.Silo;
        }
        catch (Exception error)
        {
            // Orleans reads the same input next, and reports what is wrong with it.
            LogUnidentified(context.ConnectionId, error.Message);
            return null;
        }
    }

    [LoggerMessage(LogLevel.Debug, "The peer on connection {Connection} is unknown: {Error}")]
    private partial void LogUnidentified(string connection, string error);
}
