using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Tests.Stores;

namespace OrleansMl.Storage.Tests.Operations;

public abstract partial class DatabaseTest
{
    static partial void AddModule(IServiceCollection services) =>
        services.AddSingleton<IUpdateLedger, MemoryUpdateLedger>();
}
