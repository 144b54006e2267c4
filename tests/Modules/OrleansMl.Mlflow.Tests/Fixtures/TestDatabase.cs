using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Mlflow;

namespace OrleansMl.Storage.Tests.Operations;

public sealed partial class TestDatabase
{
    static partial void AddModule(IServiceCollection services) => MlflowModule.AddStores(services);
}
