using System.Data.Common;
using OrleansMl.Federated.Core;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Federated.Stores;

// A leaf sums the rows that it has at its fence, so a forgotten device's row may go before the fence, or after the round.
internal sealed partial class SqlUpdateLedger
{
    private static readonly string OfForgottenDevice =
        $"EXISTS (SELECT 1 FROM oml_federated_device WHERE number = device AND status = {(int)DeviceStatus.Deleted})";

    /// <summary>Deletes a device's updates, and returns whether a round still needs one.</summary>
    /// <param name="mayDropMasked">False while a silo of the previous release may run, which would unmask a sum that lacks the update.</param>
    internal static Task<bool> WithdrawAsync(
        Database database,
        long device,
        bool mayDropMasked,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "erase a device's updates",
            (connection, token) =>
                WithdrawAsync(database, connection, device, mayDropMasked, token),
            cancellationToken
        );

    private static async Task<bool> WithdrawAsync(
        Database database,
        DbConnection connection,
        long device,
        bool mayDropMasked,
        CancellationToken token
    )
    {
        const string Leaf = $"{Round} AND leaf = @leaf";

        // Leaves are few, and lead to the updates by an index.
        var leaves = await connection.QueryAsync(
            "SELECT job, round, leaf FROM oml_federated_leaf AS known WHERE EXISTS (SELECT 1 FROM oml_federated_update WHERE job = known.job AND round = known.round AND leaf = known.leaf AND device = @device)",
            row => (Job: row.GetString(0), Round: row.GetInt32(1), Leaf: row.GetInt32(2)),
            token,
            ("device", device)
        );

        var isInUse = false;
        var inLockOrder = leaves
            .OrderBy(leaf => leaf.Job, StringComparer.Ordinal)
            .ThenBy(leaf => (leaf.Round, leaf.Leaf));
        foreach (var (job, round, leaf) in inLockOrder)
        {
            (string, object?)[] which = [("job", job), ("round", round), ("leaf", leaf)];
            var states = await connection.QueryAsync(
                database.LockRow($"SELECT phase, step FROM oml_federated_leaf {Leaf}"),
                row => (Phase: row.GetInt32(0), IsMasked: row.GetInt32(1) >= 0),
                token,
                which
            );
            if (
                states is [{ Phase: Fenced or Sealed }]
                || (states is [{ Phase: Open, IsMasked: true }] && !mayDropMasked)
            )
                isInUse = true;
            else
                await connection.RunAsync(
                    $"DELETE FROM oml_federated_update {Leaf} AND device = @device",
                    token,
                    [.. which, ("device", device)]
                );
        }
        return isInUse;
    }
}
