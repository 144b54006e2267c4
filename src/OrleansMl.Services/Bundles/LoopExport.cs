using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;
using OrleansMl.Core.Outcomes;

namespace OrleansMl.Services.Bundles;

/// <summary>Gives a version what its model knows of it, because an update records only its own step.</summary>
public sealed class LoopExport(IGrainFactory grains, IOutcomeRowStore store)
{
    /// <summary>Returns the version with its application's class, and with the configuration of the training that its cycles repeat.</summary>
    public async Task<ModelVersionSnapshot> CompleteAsync(
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        var name = version.Id.Name;
        var number = version.Id.Version;
        if (version.Lineage.Dataset?.Name != RetrainingNames.Dataset(name))
            return version;

        var state = await store.GetStateAsync(name, cancellationToken);
        var classes = (
            await grains.GetGrain<IModelGrain>(name).GetAsync(cancellationToken)
        )?.RowClasses;
        var isCurrent =
            number > state.Schema.Version && state.Versions.Any(each => each.Version == number);
        return version with
        {
            RowClass = version.RowClass
                ?? (
                    number >= classes?.Trained
                        ? classes.Current
                        : classes?.Earlier.FirstOrDefault(each => each.Version == number)?.RowClass
                ),
            Lineage = isCurrent ? version.Lineage with { Config = state.Config } : version.Lineage,
        };
    }
}
