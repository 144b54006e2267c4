using System.Data.Common;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Rounds.Screening;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Federated.Stores;

/// <summary>Device activity reports.</summary>
internal sealed partial class SqlDeviceRegistry
{
    private const int ReportBatch = 1_000;

    /// <summary><inheritdoc/> If the database fails during a commit, up to 1,000 reports may be counted twice.</summary>
    public async Task ReportAsync(
        IReadOnlyList<DeviceReport> reports,
        CancellationToken cancellationToken
    )
    {
        // Lock devices in a fixed order to avoid deadlocks between jobs.
        foreach (var batch in reports.OrderBy(report => report.Device).Chunk(ReportBatch))
            await database.TransactAsync(
                "write device reports",
                async (connection, token) =>
                {
                    await AddTrafficAsync(connection, batch, token);
                    foreach (var report in batch.Where(report => report.Refusals > 0))
                        await RejectAsync(connection, report, token);
                    return batch.Length;
                },
                cancellationToken
            );
    }

    // Locks the devices first, because a join updates its rows in any order.
    private async Task AddTrafficAsync(
        DbConnection connection,
        DeviceReport[] reports,
        CancellationToken token
    )
    {
        var devices = reports.GroupBy(report => report.Device).ToArray();
        var numbers = Array.ConvertAll(devices, device => device.Key);
        await connection.RunAsync(
            database.LockRow(
                $"SELECT number FROM oml_federated_device WHERE number IN ({string.Join(',', numbers)}) ORDER BY number"
            ),
            token
        );

        var update = new SqlStatement(
            "UPDATE oml_federated_device SET seen_day = @day, bytes_down = bytes_down + given.down, bytes_up = bytes_up + given.up FROM @rows WHERE number = given.reported AND status <> 3",
            ("day", Today)
        )
        {
            Rows =
            [
                ("reported", numbers),
                (
                    "down",
                    Array.ConvertAll(devices, device => device.Sum(report => report.BytesDown))
                ),
                ("up", Array.ConvertAll(devices, device => device.Sum(report => report.BytesUp))),
            ],
            IsPlannedEachTime = true,
        };
        await database.RunBatchAsync(connection, [update], token);
    }

    private async Task RejectAsync(
        DbConnection connection,
        DeviceReport report,
        CancellationToken token
    )
    {
        var device = (
            await connection.QueryAsync(
                $"SELECT {Columns} FROM oml_federated_device WHERE number = @number",
                Read,
                token,
                ("number", report.Device)
            )
        ).FirstOrDefault();
        if (device is null or { Status: DeviceStatus.Deleted })
            return;
        var reputation = Reputation.After(device.Reputation, 0, report.Refusals);
        await connection.RunAsync(
            "UPDATE oml_federated_device SET refusals = @refusals, reputation = @reputation, refused_day = @day, status = @status WHERE number = @number",
            token,
            ("number", report.Device),
            ("refusals", Math.Min((long)device.Refusals + report.Refusals, short.MaxValue)),
            ("reputation", reputation),
            ("day", Today),
            (
                "status",
                (int)(
                    device.Status is DeviceStatus.Active
                    && Reputation.IsBarred(reputation, report.QuarantineAfter)
                        ? DeviceStatus.Quarantined
                        : device.Status
                )
            )
        );
    }

    /// <summary>Returns the current reputation, which recovers daily after the last rejection.</summary>
    private double Since(double reputation, int rejectedDay) =>
        rejectedDay == 0 ? 1 : Reputation.After(reputation, Math.Max(0, Today - rejectedDay), 0);
}
