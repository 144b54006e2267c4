using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Operations;
using OrleansMl.Gateway.Events;
using OrleansMl.Gateway.Modules;
using OrleansMl.Learners.Control;
using OrleansMl.Learners.Lifecycle;
using OrleansMl.Learners.Ranges;
using OrleansMl.Learners.Routes;
using OrleansMl.Learners.Stores;
using OrleansMl.Learners.Versions;
using OrleansMl.Services.Events;
using OrleansMl.Storage.Erasure;

namespace OrleansMl.Learners;

/// <summary>Registers learners, which keep a model per key.</summary>
public static class LearnersModule
{
    public static SiloModules AddLearners(this SiloModules modules) =>
        modules.Add<LearnerGrain>(module =>
            module
                .Services(AddServices)
                .Routes(LearnerEndpoints.Map, after: GroupEndpoints.Map)
                .Usages<LearnerUsages>()
                .ModelAttachment<ModelLearners>()
                .ModelEffects<LearnerEffects>()
        );

    private static void AddServices(IServiceCollection services) =>
        services
            .AddSingleton<IKeyStore, SqlKeyStore>()
            .AddSingleton<ILearnedKeys, LearnerKeySearch>()
            .AddSingleton<RangeServices>()
            .AddSingleton<KeyRanges>()
            .AddSingleton<LearnerDirectory>()
            .AddSingleton<KeyOwners>()
            .AddSingleton<ILearners, LearnerService>()
            .AddSingleton<LearnerVersions>()
            .AddSingleton<LearnerChanges>()
            .AddSingleton<ILearnerKeys, LearnerKeys>()
            .AddAlias<IPartitionConsumers, KeyRanges>();
}
