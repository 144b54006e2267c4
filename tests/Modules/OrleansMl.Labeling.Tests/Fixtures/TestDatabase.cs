using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Labeling.Manual.Ledger;
using OrleansMl.Labeling.Stores;

namespace OrleansMl.Storage.Tests.Operations;

public sealed partial class TestDatabase
{
    static partial void AddModule(IServiceCollection services) =>
        services.AddSingleton<ILabelLog, SqlLabelLog>();
}
