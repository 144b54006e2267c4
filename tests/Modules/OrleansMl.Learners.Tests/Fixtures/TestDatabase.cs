using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Learners.Lifecycle;
using OrleansMl.Learners.Stores;
using OrleansMl.Storage.Erasure;

namespace OrleansMl.Storage.Tests.Operations;

public sealed partial class TestDatabase
{
    static partial void AddModule(IServiceCollection services) =>
        services
            .AddSingleton<IKeyStore, SqlKeyStore>()
            .AddSingleton<ILearnedKeys, LearnerKeySearch>();
}
