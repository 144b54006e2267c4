using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Security;

/// <summary>Pushes changed keys to every silo and reports which ones confirmed.</summary>
internal sealed partial class KeyRingPush(
    IGrainFactory grains,
    IClusterMembershipService membership,
    ISiloMetadataCache metadata,
    TimeProvider time,
    IOptions<KeyRingOptions> options,
    ILogger<KeyRingPush> logger,
    ClusterLinks? links = null
)
{
    // A silo that has resumed serves requests before this silo's next probe learns so.
    private static readonly TimeSpan ResumptionLag = TimeSpan.FromSeconds(2);

    public async Task<(
        IReadOnlyList<string> Confirmed,
        IReadOnlyList<string> Unconfirmed
    )> SendAsync(ApiKeyRing ring)
    {
        using var timeout = new CancellationTokenSource(
            TimeSpan.FromSeconds(options.Value.ConfirmSeconds),
            time
        );
        // Include joining and leaving silos, which may be serving requests.
        var silos = membership
            .CurrentSnapshot.Members.Values.Where(member =>
                member.Status is SiloStatus.Joining or SiloStatus.Active or SiloStatus.ShuttingDown
            )
            .Select(member => metadata.NameOf(member.SiloAddress) ?? member.Name)
            .Distinct()
            .Order(StringComparer.Ordinal)
            .ToList();
        var responses = await Task.WhenAll(
            silos.Select(silo => SendAsync(silo, ring, timeout.Token))
        );
        return (
            [.. silos.Where((_, index) => responses[index])],
            [.. silos.Where((_, index) => !responses[index])]
        );
    }

    private async Task<bool> SendAsync(
        string silo,
        ApiKeyRing ring,
        CancellationToken cancellationToken
    )
    {
        try
        {
            if (links?.Status.Suspended.Any(address => metadata.NameOf(address) == silo) is true)
                await Task.Delay(ResumptionLag, TimeProvider.System, cancellationToken);

            await grains
                .GetGrain<IKeyRingReplicaGrain>(silo)
                .ApplyAsync(ring, cancellationToken)
                .WaitAsync(cancellationToken);
            return true;
        }
        catch (Exception error)
        {
            // The change is durable. The response lists this silo as unconfirmed.
            LogUnconfirmed(silo, ring.Revision, error);
            return false;
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Silo {Silo} did not confirm revision {Revision} of the API keys. The silo will catch up within its refresh interval."
    )]
    private partial void LogUnconfirmed(string silo, long revision, Exception error);
}
