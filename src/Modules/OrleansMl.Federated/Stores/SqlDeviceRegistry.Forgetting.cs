using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Federated.Stores;

// A forgotten device keeps its row, because the rounds know its updates and its pause by its number.
internal sealed partial class SqlDeviceRegistry
{
    private const int NoLabelSet = 0;
    private const int ExpiryBatch = 1_000;

    public async Task<string?> ForgetAsync(long number, CancellationToken cancellationToken)
    {
        if (await FindAsync(number, cancellationToken) is not { } device)
            return null;

        await database.RunAsync(
            "forget a device",
            "UPDATE oml_federated_device SET kept_status = status, status = 3, forgotten_day = @day, label_set = @labels, refusals = 0, seen_day = 0, last_round_day = 0, rounds = 0, bytes_down = 0, bytes_up = 0 WHERE number = @number AND status <> 3",
            cancellationToken,
            ("number", number),
            ("day", Today),
            ("labels", await FindProjectSetAsync(device, cancellationToken))
        );

        // The status comes first: from then on, the ledger itself drops any update that this call misses.
        var dropsMasked = !await upgrade.IsOpenAsync(cancellationToken);
        return await SqlUpdateLedger.WithdrawAsync(database, number, dropsMasked, cancellationToken)
            ? ForgetWarnings.UpdateInUse
            : null;
    }

    public Task RejoinAsync(ReadOnlyMemory<byte> secretHash, CancellationToken cancellationToken) =>
        database.RunAsync(
            "enrol a forgotten device",
            "UPDATE oml_federated_device SET status = kept_status, kept_status = 0, forgotten_day = 0 WHERE secret_hash = @hash AND status = 3",
            cancellationToken,
            ("hash", secretHash.ToArray())
        );

    public Task KeepForgottenAsync(long number, CancellationToken cancellationToken) =>
        database.RunAsync(
            "extend the retention of a forgotten device",
            "UPDATE oml_federated_device SET forgotten_day = @day WHERE number = @number AND forgotten_day > 0 AND forgotten_day < @day",
            cancellationToken,
            ("number", number),
            ("day", Today)
        );

    public async Task<IReadOnlyList<long>> ListForgottenAsync(
        DateTimeOffset since,
        int limit,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "read forgotten devices",
            "SELECT number FROM oml_federated_device WHERE forgotten_day > 0 AND (forgotten_day >= @day OR kept_status > 0) ORDER BY forgotten_day DESC LIMIT @limit",
            row => row.GetInt64(0),
            cancellationToken,
            ("day", Day(since)),
            ("limit", limit)
        );

    public async Task ExpireForgottenAsync(
        DateTimeOffset before,
        CancellationToken cancellationToken
    )
    {
        const string Expired = "forgotten_day > 0 AND forgotten_day < @day AND kept_status = 0";
        while (true)
        {
            var numbers = await database.QueryAsync(
                "read expired devices",
                $"SELECT number FROM oml_federated_device WHERE {Expired} LIMIT {ExpiryBatch}",
                row => row.GetInt64(0),
                cancellationToken,
                ("day", Day(before))
            );
            if (numbers.Count == 0)
                return;

            // The hash's placeholder is unique, and shorter than any hash.
            await database.TransactAsync(
                "erase expired devices",
                (connection, token) =>
                    connection.RunManyAsync(
                        $"UPDATE oml_federated_device SET secret_hash = @nothing, forgotten_day = 0, label_set = 0, reputation = 1, refused_day = 0, privacy_rho = 0 WHERE number = @number AND {Expired}",
                        [
                            .. numbers
                                .Order()
                                .Select(
                                    (string, object?)[] (number) =>
                                        [
                                            ("number", number),
                                            ("nothing", BitConverter.GetBytes(number)),
                                            ("day", Day(before)),
                                        ]
                                ),
                        ],
                        token
                    ),
                cancellationToken
            );
        }
    }

    /// <summary>Returns the label set with only the device's project, which decides who may see and release the device.</summary>
    private async Task<int> FindProjectSetAsync(
        DeviceRow device,
        CancellationToken cancellationToken
    )
    {
        var sets = await ListLabelSetsAsync(cancellationToken);
        var labels = sets.FirstOrDefault(set => set.Id == device.LabelSet)?.Labels;
        if (labels?.GetValueOrDefault(DeviceProjects.Label) is not { } project)
            return NoLabelSet;

        // The limit on label sets must not prevent an erasure.
        return await LabelSetAsync(
            new Dictionary<string, string> { [DeviceProjects.Label] = project },
            short.MaxValue,
            cancellationToken
        );
    }
}
