using OrleansMl.Federated.Core;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Federated.Stores;

// Reservations of privacy budgets. A device's row includes them, so sampling needs no join; their own rows make them refundable.
internal sealed partial class SqlDeviceRegistry
{
    public Task<IReadOnlyList<long>> ReserveAsync(
        BudgetReservation reservation,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync<IReadOnlyList<long>>(
            "reserve the devices' privacy budgets",
            async (connection, token) =>
            {
                const string Round =
                    "FROM oml_federated_reservation WHERE job = @job AND round = @round";
                (string, object?)[] round =
                [
                    ("job", reservation.Job),
                    ("round", reservation.Round),
                ];

                // Rows are locked in ascending order, so that the rounds of two jobs cannot deadlock.
                foreach (var block in reservation.Devices.Order().Chunk(MaxBlock))
                {
                    var affordable = await connection.QueryAsync(
                        database.LockRow(
                            $"SELECT number FROM oml_federated_device WHERE number IN ({string.Join(',', block)}) AND privacy_rho <= @most AND number NOT IN (SELECT device {Round}) ORDER BY number"
                        ),
                        row => row.GetInt64(0),
                        token,
                        [.. round, ("most", reservation.MaxSpentRho)]
                    );
                    if (affordable.Count == 0)
                        continue;

                    var devices = $"WHERE number IN ({string.Join(',', affordable)})";
                    await connection.RunAsync(
                        $"INSERT INTO oml_federated_reservation (job, round, device, rho) SELECT @job, @round, number, @rho FROM oml_federated_device {devices}",
                        token,
                        [.. round, ("rho", reservation.Rho)]
                    );
                    await connection.RunAsync(
                        $"UPDATE oml_federated_device SET privacy_rho = privacy_rho + @rho {devices}",
                        token,
                        ("rho", reservation.Rho)
                    );
                }

                return await connection.QueryAsync(
                    $"SELECT device {Round} ORDER BY device",
                    row => row.GetInt64(0),
                    token,
                    round
                );
            },
            cancellationToken
        );

    public Task EndReservationsAsync(
        string job,
        int lastRound,
        bool refund,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "end the reservations of the devices' privacy budgets",
            async (connection, token) =>
            {
                // Deleting first ensures that concurrent calls refund each reservation once.
                var ended = await connection.QueryAsync(
                    "DELETE FROM oml_federated_reservation WHERE job = @job AND round <= @round RETURNING device, rho",
                    row => (Device: row.GetInt64(0), Rho: row.GetDouble(1)),
                    token,
                    ("job", job),
                    ("round", lastRound)
                );
                if (!refund || ended.Count == 0)
                    return 0;

                // An earlier release resets the row of a device that it forgets.
                return await connection.RunManyAsync(
                    "UPDATE oml_federated_device SET privacy_rho = CASE WHEN privacy_rho > @rho THEN privacy_rho - @rho ELSE 0 END WHERE number = @number",
                    [
                        .. ended
                            .OrderBy(each => each.Device)
                            .Select(
                                (string, object?)[] (each) =>
                                    [("number", each.Device), ("rho", each.Rho)]
                            ),
                    ],
                    token
                );
            },
            cancellationToken
        );
}
