using System.Net;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Code;
using OrleansMl.Core.Code;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Security;
using OrleansMl.Hosting.Operations;
using OrleansMl.Hosting.Security;
using OrleansMl.Services.Code;
using OrleansMl.Services.Code.Groups;
using OrleansMl.Services.Code.Notebooks;
using OrleansMl.Services.Code.Search;
using OrleansMl.Services.Connections;
using OrleansMl.Services.Work;

namespace OrleansMl.Hosting.Code;

/// <summary>Registers the task types that run users' code.</summary>
internal static class CodeServiceCollectionExtensions
{
    // A search only waits for its trials.
    private const int ConcurrentSearches = 16;

    public static IServiceCollection AddOrleansMlCode(
        this IServiceCollection services,
        SiloConfiguration configuration,
        string dataPath
    )
    {
        services.AddSingleton(configuration.Code);
        // In an application, the address is known only once the host is built.
        services.AddSingleton(_ => Describe(configuration, dataPath));
        services.AddSingleton<CodeAccess>();
        services.AddSingleton<CodeEnvironments>();
        services.AddSingleton<CodeWorkspace>();
        services.AddHostedService(provider => provider.GetRequiredService<CodeWorkspace>());
        services.AddSingleton<CodeInputs>();
        services.AddSingleton<CodeNodeFactory>();
        services.AddSingleton<CodeRunner>();
        services.AddSingleton<TaskRuns>();
        services.AddSingleton<LiveLogs>();
        services.AddSingleton<GuestWorkers>();

        services.AddCodeWork<ScriptWork>(ScriptDocument.Kind);
        services.AddCodeWork<NotebookWork>(NotebookTasks.Kind);
        services.AddWork<CodeSearchWork>(CodeSearchState.Kind, options =>
        {
            options.RunsCode = true;
            options.WaitsForComputeSlots = true;
            options.Slots = _ => ConcurrentSearches;
            options.MaxIdLength = ResourceName.MaxLength - ".t1000".Length;
        });
        return services;
    }

    /// <summary>Adds a task type whose document is a <see cref="CodeDocument"/>. Its tasks run on compute slots.</summary>
    private static void AddCodeWork<TWork>(this IServiceCollection services, string kind)
        where TWork : class => services.AddWork<TWork>(kind, options =>
        {
            options.RunsCode = true;
            options.Slots = _ => 0;
            options.MaxAttempts = CodeDocument.MaxRetries + 1;
        });

    private static CodeSilo Describe(SiloConfiguration configuration, string dataPath)
    {
        var silo = configuration.Silo;
        var artifacts = configuration.Storage.Artifacts;
        var grainCalls = configuration
            .Fill(ClusterTokenOptions.Section, new ClusterTokenOptions())
            .GrainCalls;
        string?[] privatePaths =
        [
            dataPath,
            artifacts.Path,
            artifacts.CachePath,
            configuration.Gateway.SpoolDirectory,
            configuration.ConfigFile,
            configuration.Security.Tls.Key,
            configuration.Security.ClusterTls.Key,
            .. ConnectionsFile.ListPrivateFiles(
                configuration.Fill(SourceOptions.Section, new SourceOptions())
            ),
        ];
        return new CodeSilo
        {
            Name = silo.Name,
            Address = IPAddress.Parse(silo.AdvertisedAddress),
            IsEnabled = configuration.RunsCode,
            TrustsClients =
                !configuration.Security.IsConfigured()
                && SiloGrainCalls.Decide(grainCalls, configuration) is not GrainCallCheck.Check,
            DataDirectory = dataPath,
            PrivatePaths =
            [
                .. privatePaths
                    .Where(path => !string.IsNullOrEmpty(path))
                    .Select(path => Path.GetFullPath(path!)),
            ],
            MemoryBytes = configuration.Code.MaxMemoryBytes
                ?? configuration.Workers.MemoryLimitBytes
                ?? MemoryShares.Of(silo).Worker,
            Cores = Math.Max(
                1,
                Environment.ProcessorCount / Math.Max(1, silo.TrainingDevices().Count)
            ),
        };
    }
}
