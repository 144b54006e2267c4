using System.Collections.Concurrent;
using System.Data.Common;
using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Storage;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Federated.Stores;

/// <inheritdoc cref="IDeviceRegistry"/>
internal sealed partial class SqlDeviceRegistry(
    Database database,
    TimeProvider time,
    FederatedStorageOptions options,
    IClusterUpgrade upgrade
) : IDeviceRegistry, IKnownDevices, IDisposable, IDatabaseCache
{
    private const int SecretHashBytes = 16;
    private const int MaxRegistrations = 10_000;
    private const string Columns =
        "number, label_set, status, refusals, seen_day, last_round_day, rounds, reputation, privacy_rho, refused_day, bytes_down, bytes_up, forgotten_day, kept_status";

    // Label sets are immutable and never deleted, so this cache needs no invalidation.
    private readonly ConcurrentDictionary<string, int> _labelSets = new();

    private int Today => Day(time.GetUtcNow());

    public async Task<DeviceRow> RegisterAsync(
        ReadOnlyMemory<byte> secretHash,
        IReadOnlyDictionary<string, string> labels,
        CancellationToken cancellationToken
    ) => (await RegisterManyAsync([secretHash], labels, cancellationToken))[0];

    public async Task<IReadOnlyList<DeviceRow>> RegisterManyAsync(
        IReadOnlyList<ReadOnlyMemory<byte>> secretHashes,
        IReadOnlyDictionary<string, string> labels,
        CancellationToken cancellationToken
    )
    {
        if (secretHashes.Count > MaxRegistrations)
            throw new InvalidInputException(
                $"Cannot register {secretHashes.Count} devices at once; the limit is {MaxRegistrations}. Register them in smaller batches."
            );
        foreach (var hash in secretHashes)
            if (hash.Length != SecretHashBytes)
                throw new InvalidInputException(
                    $"The hash of a device's secret has {hash.Length} bytes, expected {SecretHashBytes}."
                );
        var hashes = secretHashes.Select(hash => Convert.ToHexStringLower(hash.Span)).ToArray();
        var labelSet = await LabelSetAsync(labels, options.MaxLabelSets, cancellationToken);
        var rows = await database.TransactAsync(
            "register devices",
            (connection, token) => RegisterAsync(connection, hashes, labelSet, token),
            cancellationToken
        );
        return [.. hashes.Select(hash => rows[hash])];
    }

    public Task<DeviceRow?> FindAsync(long number, CancellationToken cancellationToken) =>
        FindAsync("number", number, cancellationToken);

    public Task<DeviceRow?> FindAsync(
        ReadOnlyMemory<byte> secretHash,
        CancellationToken cancellationToken
    ) => FindAsync("secret_hash", secretHash.ToArray(), cancellationToken);

    public async Task<IReadOnlyList<LabelSet>> ListLabelSetsAsync(
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "read label sets",
            "SELECT id, labels FROM oml_federated_label_set ORDER BY id",
            row => new LabelSet
            {
                Id = row.GetInt32(0),
                Labels = JsonSerializer.Deserialize<Dictionary<string, string>>(row.GetString(1))!,
            },
            cancellationToken
        );

    public async Task SetStatusAsync(
        long number,
        DeviceStatus status,
        CancellationToken cancellationToken
    )
    {
        ArgumentOutOfRangeException.ThrowIfEqual(status, DeviceStatus.Deleted);
        var changed = await database.RunAsync(
            "write a device's status",
            "UPDATE oml_federated_device SET status = CASE WHEN status = 3 THEN 3 ELSE @status END, kept_status = CASE WHEN status = 3 THEN @status ELSE 0 END WHERE number = @number AND (status <> 3 OR forgotten_day > 0)",
            cancellationToken,
            ("number", number),
            ("status", (int)status)
        );
        if (changed == 0)
            throw new NotFoundException(
                Invariant($"Device {number} was not found or has been deleted.")
            );
    }

    public async Task<IReadOnlyList<long>> ListBarredAsync(
        int limit,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "read quarantined and blocked devices",
            "SELECT number FROM oml_federated_device WHERE status IN (1, 2) ORDER BY number DESC LIMIT @limit",
            row => row.GetInt64(0),
            cancellationToken,
            ("limit", limit)
        );

    public void Dispose() => _counting.Dispose();

    /// <inheritdoc/>
    public void DropCached() => _labelSets.Clear();

    private async Task<DeviceRow?> FindAsync(
        string column,
        object value,
        CancellationToken cancellationToken
    ) =>
        (
            await database.QueryAsync(
                "read a device",
                $"SELECT {Columns} FROM oml_federated_device WHERE {column} = @value",
                Read,
                cancellationToken,
                ("value", value)
            )
        ).FirstOrDefault();

    private async Task<Dictionary<string, DeviceRow>> RegisterAsync(
        DbConnection connection,
        string[] hashes,
        int labelSet,
        CancellationToken token
    )
    {
        (string, object?)[] values =
        [
            ("secrets", JsonSerializer.Serialize(hashes.Distinct())),
            ("labels", labelSet),
            ("day", Today),
        ];
        var secrets = database.SelectBytes("@secrets");
        // Update known devices separately: a conflicting insert would consume a sequence number, and gaps slow down sampling.
        await connection.RunAsync(
            $"UPDATE oml_federated_device SET label_set = @labels, seen_day = @day WHERE secret_hash IN ({secrets}) AND status <> 3 AND (label_set <> @labels OR seen_day <> @day)",
            token,
            values
        );
        await connection.RunAsync(
            $"INSERT INTO oml_federated_device (privacy_rho, reputation, seen_day, last_round_day, rounds, label_set, status, refusals, secret_hash) SELECT 0, 1, @day, 0, 0, @labels, 0, 0, given.bytes FROM ({secrets}) AS given WHERE NOT EXISTS (SELECT 1 FROM oml_federated_device AS known WHERE known.secret_hash = given.bytes) ON CONFLICT (secret_hash) DO UPDATE SET label_set = excluded.label_set, seen_day = excluded.seen_day",
            token,
            values
        );
        var rows = await connection.QueryAsync(
            $"SELECT {Columns}, secret_hash FROM oml_federated_device WHERE secret_hash IN ({secrets})",
            row =>
                (
                    Hash: Convert.ToHexStringLower(row.GetFieldValue<byte[]>(row.FieldCount - 1)),
                    Row: Read(row)
                ),
            token,
            values[0]
        );
        return rows.ToDictionary(row => row.Hash, row => row.Row);
    }

    private async Task<int> LabelSetAsync(
        IReadOnlyDictionary<string, string> labels,
        int maxSets,
        CancellationToken cancellationToken
    )
    {
        var text = JsonSerializer.Serialize(
            new SortedDictionary<string, string>(
                labels.ToDictionary(label => label.Key, label => label.Value),
                StringComparer.Ordinal
            )
        );
        if (_labelSets.TryGetValue(text, out var known))
            return known;
        var id = await database.TransactAsync(
            "write a label set",
            async (connection, token) =>
            {
                await connection.RunAsync(
                    "INSERT INTO oml_federated_label_set (labels) SELECT @labels WHERE (SELECT count(*) FROM oml_federated_label_set) < @max AND NOT EXISTS (SELECT 1 FROM oml_federated_label_set WHERE labels = @labels) ON CONFLICT (labels) DO NOTHING",
                    token,
                    ("labels", text),
                    ("max", maxSets)
                );
                return await connection.ScalarAsync(
                    "SELECT id FROM oml_federated_label_set WHERE labels = @labels",
                    token,
                    ("labels", text)
                );
            },
            cancellationToken
        );
        return id is null
            ? throw new OverloadedException(
                Invariant(
                    $"Cannot add the device labels {text}: the limit of {options.MaxLabelSets} distinct label combinations has been reached. Omit labels that are unique to a device, or increase Storage:Federated:MaxLabelSets."
                )
            )
            : _labelSets.GetOrAdd(text, Convert.ToInt32(id, CultureInfo.InvariantCulture));
    }

    private DeviceRow Read(DbDataReader row) =>
        new()
        {
            Number = row.GetInt64(0),
            LabelSet = row.GetInt32(1),
            Status = (DeviceStatus)row.GetInt32(2),
            KeptStatus = row.GetInt32(12) > 0 ? (DeviceStatus)row.GetInt32(13) : null,
            Refusals = row.GetInt32(3),
            Seen = Date(row.GetInt32(4)),
            LastRound = row.GetInt32(5) is var day and > 0 ? Date(day) : null,
            Rounds = row.GetInt32(6),
            Reputation = Since(row.GetFloat(7), row.GetInt32(9)),
            PrivacyRho = row.GetDouble(8),
            BytesDown = row.GetInt64(10),
            BytesUp = row.GetInt64(11),
        };

    /// <summary>Days since 1970.</summary>
    internal static int Day(DateTimeOffset at) =>
        DateOnly.FromDateTime(at.UtcDateTime).DayNumber
        - DateOnly.FromDateTime(DateTime.UnixEpoch).DayNumber;

    private static DateOnly Date(int day) => DateOnly.FromDateTime(DateTime.UnixEpoch).AddDays(day);
}
