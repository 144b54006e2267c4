using OrleansMl.Contracts.Work;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;

namespace OrleansMl.Grains.Work;

/// <summary>Lists the tasks that the catalog considers active, and compares them with the pool's queue and leases.</summary>
internal static class ActiveTasks
{
    private const int PageSize = 1_000;

    // The grain types that run tasks, each with its catalog kind.
    public static readonly (string Type, string Kind)[] Kinds =
    [
        (WorkKey.RunType, CatalogKinds.TrainingRun),
        ("inference-job", CatalogKinds.InferenceJob),
        ("work", CatalogKinds.Work),
    ];
    private static readonly string[] ActiveStatuses =
    [
        nameof(WorkPhase.Queued),
        nameof(WorkPhase.Running),
        nameof(WorkPhase.Registering),
    ];

    public static async Task<List<CatalogEntry>> ListAsync(
        ICatalog catalog,
        string kind,
        CancellationToken cancellationToken
    )
    {
        List<CatalogEntry> rows = [];
        while (true)
        {
            var page = await catalog.ListAsync(
                new CatalogQuery(kind, ActiveStatuses, Offset: rows.Count, Limit: PageSize),
                cancellationToken
            );
            rows.AddRange(page);
            if (page.Count < PageSize)
                return rows;
        }
    }

    public static bool MatchesPool(SlotLeasing leasing, WorkKey work, string status)
    {
        if (leasing.FindLease(work) is not null)
            return status != nameof(WorkPhase.Registering);
        return leasing.Knows(work) && status == nameof(WorkPhase.Queued);
    }
}
