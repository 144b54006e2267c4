using OrleansMl.Federated.Core;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Federated.Stores;

internal sealed partial class SqlUpdateLedger
{
    /// <summary><inheritdoc/> Emptied leaves mark the round as counted, so a retry after a restart or lost response has no effect.</summary>
    public Task CountAsync(
        string job,
        int round,
        double privacyRho,
        CancellationToken cancellationToken
    ) =>
        _database.TransactAsync(
            "record the devices' participation in a round",
            async (connection, token) =>
            {
                (string, object?)[] which = [("job", job), ("round", round)];
                var leaves = await connection.QueryAsync(
                    _database.LockRow(
                        $"SELECT leaf FROM oml_federated_leaf {Round} AND phase <> {Emptied} ORDER BY leaf"
                    ),
                    row => row.GetInt32(0),
                    token,
                    which
                );
                if (leaves.Count == 0)
                    return 0;
                var devices =
                    $"number IN (SELECT device FROM oml_federated_update {Round} AND leaf IN ({string.Join(',', leaves)}))";
                // Lock devices in a fixed order to avoid deadlocks between jobs.
                await connection.RunAsync(
                    _database.LockRow(
                        $"SELECT number FROM oml_federated_device WHERE {devices} ORDER BY number"
                    ),
                    token,
                    which
                );
                await connection.RunAsync(
                    $"UPDATE oml_federated_device SET privacy_rho = privacy_rho + @rho, rounds = rounds + 1, last_round_day = @day, seen_day = @day WHERE {devices} AND status <> {(int)DeviceStatus.Deleted}",
                    token,
                    [
                        .. which,
                        ("rho", privacyRho),
                        ("day", SqlDeviceRegistry.Day(_time.GetUtcNow())),
                    ]
                );
                // A device that was forgotten after its update still pays for it.
                if (privacyRho > 0)
                    await connection.RunAsync(
                        $"UPDATE oml_federated_device SET privacy_rho = privacy_rho + @rho WHERE {devices} AND forgotten_day > 0",
                        token,
                        [.. which, ("rho", privacyRho)]
                    );

                return await EmptyAsync(connection, job, round, token);
            },
            cancellationToken
        );
}
