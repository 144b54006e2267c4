using System.Globalization;
using System.Security.Cryptography;
using OrleansMl.Core.Security;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Security;

/// <inheritdoc/>
internal sealed class SqlClusterKeys(Database database, TimeProvider time) : IClusterKeys
{
    private const string FirstId = "k1";
    private const int SecretBytes = 32;

    public async Task<IReadOnlyList<ClusterKey>> ReadAsync(CancellationToken cancellationToken)
    {
        var keys = await SelectAsync(cancellationToken);
        if (keys.Count > 0)
            return keys;
        // If silos start concurrently, one insert wins and the others read its key.
        await InsertAsync(FirstId, cancellationToken);
        return await SelectAsync(cancellationToken);
    }

    public async Task<ReadOnlyMemory<byte>> ReadPredictionSecretAsync(
        CancellationToken cancellationToken
    )
    {
        await database.RunAsync(
            "create the secret of prediction IDs",
            "INSERT INTO oml_prediction_secret (id, secret) VALUES (1, @secret) ON CONFLICT (id) DO NOTHING",
            cancellationToken,
            ("secret", Convert.ToBase64String(RandomNumberGenerator.GetBytes(SecretBytes)))
        );
        var secrets = await database.QueryAsync(
            "read the secret of prediction IDs",
            "SELECT secret FROM oml_prediction_secret",
            row => Convert.FromBase64String(row.GetString(0)),
            cancellationToken
        );
        return secrets[0];
    }

    public async Task<string?> AddAsync(string newest, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(newest);
        var next = Invariant($"k{Number(newest) + 1}");
        var secret = await InsertAsync(next, cancellationToken);
        // The insert may have been retried after succeeding, so compare secrets to see whether this call won.
        return (await SelectAsync(cancellationToken)).Any(key =>
            key.Id == next && key.Secret.Span.SequenceEqual(secret)
        )
            ? next
            : null;
    }

    public Task RemoveAsync(string id, CancellationToken cancellationToken) =>
        database.RunAsync(
            "remove a cluster key",
            "DELETE FROM oml_cluster_key WHERE id = @id",
            cancellationToken,
            ("id", id)
        );

    public Task KeepDeviceKeyAsync(byte[] key, CancellationToken cancellationToken) =>
        database.RunAsync(
            "keep the key of devices' tokens",
            "INSERT INTO oml_device_key (secret, kept_ticks) VALUES (@secret, @now) ON CONFLICT (secret) DO NOTHING",
            cancellationToken,
            ("secret", Convert.ToBase64String(key)),
            ("now", time.GetUtcNow().UtcTicks)
        );

    public async Task<IReadOnlyList<byte[]>> ReadDeviceKeysAsync(
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "read the keys of devices' tokens",
            "SELECT secret FROM oml_device_key ORDER BY kept_ticks DESC",
            row => Convert.FromBase64String(row.GetString(0)),
            cancellationToken
        );

    public Task RemoveDeviceKeysAsync(DateTimeOffset before, CancellationToken cancellationToken) =>
        database.RunAsync(
            "remove keys of devices' tokens",
            "DELETE FROM oml_device_key WHERE kept_ticks < @before",
            cancellationToken,
            ("before", before.UtcTicks)
        );

    private async Task<byte[]> InsertAsync(string id, CancellationToken cancellationToken)
    {
        var secret = RandomNumberGenerator.GetBytes(SecretBytes);
        await database.RunAsync(
            "create a cluster key",
            "INSERT INTO oml_cluster_key (id, secret, created_ticks) VALUES (@id, @secret, @created) ON CONFLICT (id) DO NOTHING",
            cancellationToken,
            ("id", id),
            ("secret", Convert.ToBase64String(secret)),
            ("created", time.GetUtcNow().UtcTicks)
        );
        return secret;
    }

    private async Task<IReadOnlyList<ClusterKey>> SelectAsync(
        CancellationToken cancellationToken
    ) => [.. (await ReadAllAsync(cancellationToken)).OrderByDescending(key => Number(key.Id))];

    private Task<List<ClusterKey>> ReadAllAsync(CancellationToken cancellationToken) =>
        database.QueryAsync(
            "read the cluster's keys",
            "SELECT id, secret, created_ticks FROM oml_cluster_key",
            row => new ClusterKey(
                row.GetString(0),
                Convert.FromBase64String(row.GetString(1)),
                new DateTimeOffset(row.GetInt64(2), TimeSpan.Zero)
            ),
            cancellationToken
        );

    private static int Number(string id) =>
        int.Parse(id.AsSpan(1), NumberStyles.None, CultureInfo.InvariantCulture);
}
