using OrleansMl.Contracts.Models;
using OrleansMl.Core.Deletion;
using OrleansMl.Federated.Publishing;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Federated.Lifecycle;

/// <summary>A model's publications to devices, and the files of its versions for them.</summary>
internal sealed class ModelDevices(IGrainFactory grains) : ModelAttachment
{
    public override async Task<IEnumerable<Dependent>> FindDependentsAsync(
        ModelSnapshot model,
        int version,
        ClusterScan scan
    ) =>
        from setting in await scan.OnceAsync(model.Name, () =>
            grains.GetGrain<IModelDevicesGrain>(model.Name).GetAsync(scan.Token)
        )
        where setting.Value.FindCanary(model, setting.Key) == version
        select new Dependent($"the staged rollout to the devices of '{model.Name}@{setting.Key}'");

    public override async Task<bool> KeepsNameAsync(
        string model,
        CancellationToken cancellationToken
    ) => (await grains.GetGrain<IModelDevicesGrain>(model).GetAsync(cancellationToken)).Count > 0;

    public override Task PurgeVersionAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    ) => grains.GetGrain<IDeviceVersionGrain>($"{version}").DeleteAsync(cancellationToken);

    public override Task PurgeModelAsync(string model, CancellationToken cancellationToken) =>
        grains
            .GetGrain<IModelDevicesGrain>(model)
            .AsReference<IPurgeableGrain>()
            .PurgeAsync(version: null, cancellationToken);
}
