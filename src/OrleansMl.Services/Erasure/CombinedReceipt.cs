using OrleansMl.Contracts.Erasure;

namespace OrleansMl.Services.Erasure;

/// <summary>Makes one receipt of the tasks that applied the same record, so that one document proves a request.</summary>
internal static class CombinedReceipt
{
    /// <param name="receipts">The receipts of the tasks, oldest first. At least one has finished.</param>
    public static ErasureReceipt Of(IReadOnlyList<ErasureReceipt> receipts)
    {
        var finished = receipts
            .Where(receipt => receipt.FinishedAt is not null)
            .OrderBy(receipt => receipt.FinishedAt)
            .ToList();
        var last = finished[^1];

        // A task lists every affected version that still exists.
        var models = finished
            .SelectMany(receipt => receipt.Models)
            .GroupBy(model => model.Version)
            .Select(versions =>
                last.Models.FirstOrDefault(model => model.Version == versions.Key)
                ?? versions.Last() with
                {
                    IsDeleted = true,
                    Notes = versions.Last().IsDeleted ? versions.Last().Notes : [],
                }
            );
        return last with
        {
            Id = last.RecordId,
            RequestedBy = receipts[0].RequestedBy,
            RequestedAt = receipts[0].RequestedAt,
            Erased = [.. finished.SelectMany(receipt => receipt.Erased).Distinct()],
            Models = [.. models],
        };
    }
}
