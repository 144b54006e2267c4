using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Jobs;
using OrleansMl.Federated.Lifecycle;
using OrleansMl.Federated.Tests.Stores;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Tests.Operations;

internal sealed partial class GrainCluster
{
    partial void AddModule(IServiceCollection services)
    {
        OwnAssemblies.Add(services, typeof(FederatedModule).Assembly);
        services.AddCheckedOptions<FederatedOptions>(FederatedOptions.Section);
        JobServices.Add(services);
        services.AddSingleton<ModelAttachment, ModelDevices>();
        services.AddSingleton<IDeviceRegistry>(new MemoryDeviceRegistry(Faults, Time));
    }
}
