using OrleansMl.Contracts;

namespace OrleansMl.Client.Typed.Recommendations;

/// <summary>Changes the withdrawn items in a model's serving policy.</summary>
internal static class Withdrawals
{
    // Each conflict means that another caller has succeeded.
    private const int MaxAttempts = 50;

    /// <returns>All items that are withdrawn now.</returns>
    public static async Task<IReadOnlyList<string>> WithdrawAsync(
        this IClusterCalls cluster,
        string model,
        IReadOnlyList<string> items,
        bool restore,
        CancellationToken cancellationToken
    )
    {
        for (var attempt = 1; ; attempt++)
        {
            var current = await cluster.GetPolicyAsync(model, cancellationToken);
            var before = current.Policy.Withdrawn ?? [];
            List<string> after =
            [
                .. restore
                    ? before.Except(items, StringComparer.Ordinal)
                    : before.Union(items, StringComparer.Ordinal),
            ];
            if (after.SequenceEqual(before, StringComparer.Ordinal))
                return after;

            try
            {
                await cluster.SetPolicyAsync(
                    model,
                    current.Policy with
                    {
                        Withdrawn = after,
                    },
                    current.Revision,
                    cancellationToken
                );
                return after;
            }
            catch (OrleansMlException error)
                when (error.Code == OrleansMlErrorCodes.Conflict && attempt < MaxAttempts)
            {
                // Another caller changed the policy first.
            }
        }
    }
}
