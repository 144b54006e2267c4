using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Lineage;

/// <summary>Indexes the lineage of all dataset and model versions from their own records.</summary>
public sealed class LineageWork(ICatalog catalog, IGrainFactory grains, Derivations derivations)
    : IWork<LineageWork.EmptyRequest, LineageWork.Count>
{
    public const string Kind = "lineage";

    private const int Page = 500;

    public static WorkTraits Traits => new() { Title = "Index lineage" };

    /// <inheritdoc/>
    public async Task<Count> RunAsync(WorkContext<EmptyRequest, Count> work, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(work);
        var recorded = 0;
        await foreach (var name in ListAsync(CatalogKinds.Dataset, stop))
        {
            var grain = grains.GetGrain<IDatasetGrain>(name);
            var dataset = await grain.GetAsync(stop);
            foreach (var version in dataset?.Versions ?? [])
            {
                if (
                    dataset!.Privacy is null
                    && await grain.GetVersionAsync(version, stop) is { } manifest
                )
                    await derivations.RecordAsync(LineageNodeIds.Describe(manifest), stop);
                await work.ReportAsync(++recorded, unit: "versions");
            }
        }
        await foreach (var key in ListAsync(CatalogKinds.ModelVersion, stop))
        {
            var id = ModelVersionId.Parse(key, CultureInfo.InvariantCulture);
            if (
                await grains.GetGrain<IModelGrain>(id.Name).GetVersionAsync(id.Version, stop) is
                { } version
            )
                await derivations.RecordAsync(LineageNodeIds.Describe(version), stop);
            await work.ReportAsync(++recorded, unit: "versions");
        }
        return new Count(recorded);
    }

    private async IAsyncEnumerable<string> ListAsync(
        string kind,
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken stop
    )
    {
        for (var offset = 0; ; offset += Page)
        {
            var rows = await catalog.ListAsync(
                new CatalogQuery(kind, [], Offset: offset, Limit: Page),
                stop
            );
            foreach (var row in rows)
                yield return row.Key;
            if (rows.Count < Page)
                yield break;
        }
    }

    /// <summary>The task has no parameters.</summary>
    public sealed record EmptyRequest;

    /// <summary>How many versions were recorded.</summary>
    public sealed record Count(int Versions);
}
