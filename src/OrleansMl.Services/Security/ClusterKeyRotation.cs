using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Security;

/// <summary>Maintains this silo's copy of the cluster's keys, rotates the signing key when due, and removes an old key once all its tokens have expired.</summary>
public sealed class ClusterKeyRotation(
    IClusterKeys keys,
    ClusterKeyRing ring,
    IAuditLog audit,
    TimeProvider time,
    IOptions<ClusterTokenOptions> options
)
{
    private const string RotateAction = "cluster.key.rotate";
    private const string RetireAction = "cluster.key.retire";

    // Added to the maximum token lifetime, for requests in flight.
    private static readonly TimeSpan Slack = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan MaxLifetime = TimeSpan.FromHours(1);

    // A key still signs for a while after its device key is stored.
    private static readonly TimeSpan DeviceKeyLifetime = TimeSpan.FromDays(
        IClusterKeys.MaxDeviceTokenDays + 1
    );

    /// <summary>Reloads the keys and performs any due rotation or removal.</summary>
    /// <exception cref="UnavailableException">The database is unavailable; the local copy is unchanged.</exception>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        if (!ring.IsLoaded)
            ring.PredictionSecret = await keys.ReadPredictionSecretAsync(cancellationToken);

        var read = await keys.ReadAsync(cancellationToken);
        if (!read.Select(key => key.Id).SequenceEqual(ring.Keys.Select(key => key.Id)))
            ring.KeptDeviceKeys = await keys.ReadDeviceKeysAsync(cancellationToken);
        ring.Apply(read);

        var now = time.GetUtcNow();
        var days = options.Value.RotationDays;
        if (days > 0 && now - read[0].CreatedAt >= TimeSpan.FromDays(days))
        {
            // Apps ship with their enrolment token, and nobody would notice that new users can no longer join.
            await keys.KeepDeviceKeyAsync(
                new ClusterKeyMaterial(read[0]).DeviceKey.ToArray(),
                cancellationToken
            );
            await keys.RemoveDeviceKeysAsync(now - DeviceKeyLifetime, cancellationToken);
            await RotateByRuleAsync(read[0].Id, days, cancellationToken);
            return;
        }
        // Keys older than the active one issued their last token when it became active.
        var active = read.ToList()
            .FindIndex(key => key.CreatedAt <= now - options.Value.ActivationDelay);
        if (
            active < 0
            || now - read[active].CreatedAt
                < options.Value.ActivationDelay * 2 + MaxLifetime + Slack
        )
            return;
        foreach (var old in read.Skip(active + 1))
            await RetireAsync(old.Id, read[active].Id, cancellationToken);
    }

    /// <summary>Adds a key, which signs after <see cref="ClusterTokenOptions.ActivationDelay"/>. Devices' tokens end with the old key, which may have leaked.</summary>
    /// <exception cref="ConflictException">Another key was added concurrently, or the newest is not yet active.</exception>
    /// <exception cref="UnavailableException">The database is unavailable.</exception>
    public async Task<ClusterKeyResponse> RotateAsync(CancellationToken cancellationToken)
    {
        var read = await keys.ReadAsync(cancellationToken);
        var begins = read[0].CreatedAt + options.Value.ActivationDelay;
        if (read.Count > 1 && begins > time.GetUtcNow())
            throw new ConflictException(
                $"Key '{read[0].Id}' was created at {read[0].CreatedAt:O} and will not be used for signing until {begins:O}. Wait until then before rotating the key again."
            );

        await keys.RemoveDeviceKeysAsync(DateTimeOffset.MaxValue, cancellationToken);
        var made = await keys.AddAsync(read[0].Id, cancellationToken)
            ?? throw new ConflictException("Another silo rotated the key at the same time.");
        ring.Apply(await keys.ReadAsync(cancellationToken));
        return new ClusterKeyResponse
        {
            Id = made,
            SignsFrom = time.GetUtcNow() + options.Value.ActivationDelay,
        };
    }

    private async Task RotateByRuleAsync(
        string newest,
        double days,
        CancellationToken cancellationToken
    )
    {
        var entry = new AuditEntry(
            "rule rotation",
            RotateAction,
            $"cluster-key/{newest}",
            AuditOutcome.Asked,
            $"the key is older than ClusterTokens:RotationDays ({days})",
            Request: $"{RotateAction}/{newest}"
        );
        await audit.RecordAsync(entry, cancellationToken);
        if (await keys.AddAsync(newest, cancellationToken) is not { } made)
            return;
        ring.Apply(await keys.ReadAsync(cancellationToken));
        await audit.RecordAsync(
            entry with
            {
                Outcome = AuditOutcome.Done,
                Detail = $"key {newest} -> {made}",
            },
            cancellationToken
        );
    }

    private async Task RetireAsync(string id, string by, CancellationToken cancellationToken)
    {
        var entry = new AuditEntry(
            "rule rotation",
            RetireAction,
            $"cluster-key/{id}",
            AuditOutcome.Asked,
            $"all tokens signed with this key have expired; the signing key is now {by}",
            Request: $"{RetireAction}/{id}"
        );
        await audit.RecordAsync(entry, cancellationToken);
        await keys.RemoveAsync(id, cancellationToken);
        await audit.RecordAsync(entry with { Outcome = AuditOutcome.Done }, cancellationToken);
    }
}
