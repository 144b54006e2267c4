using OrleansMl.Gateway.Modules;
using OrleansMl.Hosting;
using OrleansMl.Hosting.Operations;

namespace OrleansMl.Silo.Operations;

internal static class ConfigurationSources
{
    private const string EnvironmentPrefix = "OML_";
    private const string PodName = "POD_NAME";

    extension(SiloConfiguration)
    {
        /// <summary>Reads file, environment and command line, in that order; later ones win.</summary>
        /// <exception cref="ConfigurationException">The configuration is invalid; each error names its key.</exception>
        public static SiloConfiguration Load(
            SiloCommandLine line,
            IReadOnlyDictionary<string, string?> environment,
            SiloModules? modules = null
        )
        {
            var builder = new ConfigurationBuilder();
            if (line.ConfigFile is { } file)
            {
                if (!File.Exists(file))
                    throw new ConfigurationException([
                        $"--config: expected a JSON file, but '{file}' was not found.",
                    ]);
                builder.AddJsonFile(Path.GetFullPath(file), optional: false, reloadOnChange: false);
            }
            builder.AddInMemoryCollection(
                environment
                    .Where(entry =>
                        entry.Key.StartsWith(EnvironmentPrefix, StringComparison.OrdinalIgnoreCase)
                    )
                    .Select(entry =>
                        KeyValuePair.Create(
                            entry
                                .Key[EnvironmentPrefix.Length..]
                                .Replace("__", ":", StringComparison.Ordinal),
                            entry.Value
                        )
                    )
                    .Where(entry => entry.Key.Contains(':', StringComparison.Ordinal))
            );
            builder.AddInMemoryCollection(line.Settings);
            try
            {
                return SiloConfiguration.Read(
                    builder.Build(),
                    modules ?? ProductModules.All,
                    environment.GetValueOrDefault(PodName),
                    line.ConfigFile
                );
            }
            catch (InvalidDataException e)
            {
                throw new ConfigurationException([
                    $"--config: expected a JSON object, got '{line.ConfigFile}': {(e.InnerException ?? e).Message}",
                ]);
            }
        }
    }
}
