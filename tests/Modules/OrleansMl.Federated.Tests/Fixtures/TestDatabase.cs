using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Federated.Stores;

namespace OrleansMl.Storage.Tests.Operations;

public sealed partial class TestDatabase
{
    static partial void AddModule(IServiceCollection services) => services.AddFederatedStores();
}
