using System.Net;
using OrleansMl.Code.Running;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Security;
using OrleansMl.Hosting.Operations;
using OrleansMl.Hosting.Security;
using OrleansMl.Services.Connections;

namespace OrleansMl.Hosting.Code;

/// <summary>Derives what the module for users' code must know from the silo's configuration.</summary>
internal static class CodeSettings
{
    // In an application, the address is known only once the host is built.
    public static void Register(IServiceCollection services) =>
        services
            .AddSingleton(provider => provider.GetRequiredService<SiloConfiguration>().Code)
            .AddSingleton(provider => Describe(provider.GetRequiredService<SiloConfiguration>()));

    private static CodeSilo Describe(SiloConfiguration configuration)
    {
        var silo = configuration.Silo;
        var dataPath = Path.GetFullPath(silo.DataDirectory);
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
