using System.Data.Common;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Rounds.Screening;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Federated;

/// <summary>What silos learn of devices.</summary>
internal sealed partial class SqlDeviceRegistry
{
    private const int ReportBatch = 1_000;

    /// <summary>
    /// <inheritdoc/> When the database goes away while it commits, up to 1,000 reports may count twice.
    /// </summary>
    public async Task ReportAsync(
        IReadOnlyList<DeviceReport> reports,
        CancellationToken cancellationToken
    )
    {
        // In one order for all, so that the rounds of two jobs never wait for each other.
        foreach (var batch in reports.OrderBy(report => report.Device).Chunk(ReportBatch))
            await database.TransactAsync(
                "write device reports",
                async (connection, token) =>
                {
                    // All of them, which locks the rows that are read below.
                    var changed = await connection.RunManyAsync(
                        "UPDATE oml_federated_device SET bytes_down = bytes_down + @down, bytes_up = bytes_up + @up WHERE number = @number AND status <> 3",
                        [
                            .. batch.Select(
                                (string, object?)[] (report) =>
                                    [
                                        ("number", report.Device),
                                        ("down", report.BytesDown),
                                        ("up", report.BytesUp),
                                    ]
                            ),
                        ],
                        token
                    );
                    foreach (var report in batch.Where(report => report.Refusals > 0))
                        await RefuseAsync(connection, report, token);
                    return changed;
                },
                cancellationToken
            );
    }

    private async Task RefuseAsync(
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

    /// <summary>A reputation as it is today: refusals since it was written are forgotten by the day.</summary>
    private double Since(double reputation, int refusedDay) =>
        refusedDay == 0 ? 1 : Reputation.After(reputation, Math.Max(0, Today - refusedDay), 0);
}
