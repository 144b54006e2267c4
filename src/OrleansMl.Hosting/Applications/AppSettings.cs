using System.Security.Claims;
using System.Security.Cryptography;
using System.Text;
using OrleansMl.Gateway.Modules;
using OrleansMl.Hosting.Operations;
using OrleansMl.Storage.Artifacts;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Hosting.Applications;

/// <summary>Translates an application's options and its section <c>OrleansMl</c> into a silo's configuration.</summary>
/// <param name="Configuration">Has the same keys as the standalone server's configuration.</param>
/// <param name="PublicUrl">Null if the URL is derived from the application's listen address.</param>
/// <param name="LockedData">The data folder, if it had to be locked in order to choose it.</param>
internal sealed record AppSettings(
    SiloConfiguration Configuration,
    string? PublicUrl,
    DataDirectory? LockedData
)
{
    public const string Section = "OrleansMl";

    private const string DataKey = "Silo:DataDirectory";
    private const string ProviderKey = "Storage:Database:Provider";
    private const string PostgreSql = nameof(DatabaseProvider.PostgreSql);
    private const int MaxReplicasPerFolder = 64;
    private const int MaxMachineNameLength = 24;

    // The application configures these through Orleans, ASP.NET Core and OpenTelemetry.
    private static readonly string[] StandaloneKeys =
    [
        "Gateway:PathBase",
        "Http",
        "Logging",
        "Telemetry",
        "Membership:ResponseTimeoutSeconds",
        "Security:ClusterTls",
        "Security:Tls",
        "Silo:AdvertisedAddress",
        "Silo:ClusterId",
        "Silo:Dashboard",
        "Silo:GatewayPort",
        "Silo:GrpcUrl",
        "Silo:Kubernetes",
        "Silo:ServiceId",
        "Silo:SiloPort",
        "Silo:TrustedNetwork",
        "Silo:Url",
    ];

    public string DataPath => Configuration.Silo.DataDirectory;

    /// <inheritdoc cref="OrleansMlOptions.MapUser"/>
    public Func<ClaimsPrincipal, OrleansMlUser?>? MapUser { get; private init; }

    /// <inheritdoc cref="OrleansMlOptions.SharesProcess"/>
    public bool SharesProcess { get; private init; }

    /// <exception cref="ConfigurationException">A setting is invalid.</exception>
    public static AppSettings Read(OrleansMlOptions options, IConfiguration application)
    {
        var section = options.Configuration ?? application.GetSection(Section);
        DataDirectory? locked = null;
        try
        {
            var values = Flatten(section, options.Modules);
            var publicUrl = CheckUrl(Take(values, nameof(options.PublicUrl), options.PublicUrl));
            if (Take(values, nameof(options.DataDirectory), options.DataDirectory) is { } folder)
                values[DataKey] = folder;
            if (
                Take(values, nameof(options.ConnectionString), options.ConnectionString) is
                { } connection
            )
            {
                values[ProviderKey] = PostgreSql;
                values["Storage:Database:ConnectionString"] = connection;
            }

            SelectClients(options, values);
            locked = AddDefaults(values);
            var root = new ConfigurationBuilder().AddInMemoryCollection(values).Build();
            var configuration = SiloConfiguration.Read(
                root,
                options.Modules,
                pod: null,
                file: null,
                options.Clients
            );
            if (options.MapUser is not null)
                configuration.RequireAuthentication();

            return new(configuration, publicUrl, locked)
            {
                MapUser = options.MapUser,
                SharesProcess = options.SharesProcess,
            };
        }
        catch (ConfigurationException error)
        {
            locked?.Dispose();
            var path = section is IConfigurationSection named ? $"{named.Path}:" : "";
            throw new ConfigurationException([
                .. error.Errors.Select(text => path + WithoutSection(text)),
            ]);
        }
    }

    /// <summary>Returns the locked folder. Locking it only at startup lets tools such as <c>dotnet ef</c> build a running application's host.</summary>
    public DataDirectory LockData() => LockedData ?? LockPrivate(DataPath);

    private static Dictionary<string, string?> Flatten(IConfiguration section, SiloModules modules)
    {
        if (Array.Find(StandaloneKeys, key => section.GetSection(key).Exists()) is { } ignored)
            throw new ConfigurationException([
                $"{ignored}: applies only to the standalone server. Remove it, and configure Orleans, ASP.NET Core or OpenTelemetry in your application instead.",
            ]);

        // Some sections are below OrleansMl in the standalone server too. An application does not repeat that name.
        var nested = new ConfigurationSections(modules)
            .Below(Section)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        var values = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
        foreach (var (key, value) in section.AsEnumerable(makePathsRelative: true))
        {
            if (value is not null)
                values[nested.Contains(key.Split(':')[0]) ? $"{Section}:{key}" : key] = value;
        }
        return values;
    }

    private static void SelectClients(OrleansMlOptions options, Dictionary<string, string?> values)
    {
        if (options is { Clients.DataSource: not null, ConnectionString: not null })
            throw new ConfigurationException([
                $"{nameof(options.ConnectionString)}: expected either this or {nameof(options.UsePostgreSql)}, got both.",
            ]);

        if (options.Clients.DataSource is not null)
            values[ProviderKey] = PostgreSql;
        if (options.BlobContainer is { } container)
        {
            values["Storage:Artifacts:Kind"] = nameof(ArtifactKind.AzureBlob);
            values["Storage:Artifacts:AzureBlob:Container"] = container;
        }
    }

    private static string WithoutSection(string error) =>
        error.StartsWith($"{Section}:", StringComparison.Ordinal)
            ? error[(Section.Length + 1)..]
            : error;

    private static string? Take(Dictionary<string, string?> values, string key, string? fromCode)
    {
        values.Remove(key, out var configured);
        var value = fromCode ?? configured;
        return value is null || value.Trim().Length > 0
            ? value
            : throw new ConfigurationException([
                $"{key}: expected a value, got an empty string. Remove the setting to use the default.",
            ]);
    }

    private static string? CheckUrl(string? url) =>
        url is null
        || (Uri.TryCreate(url, UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https")
            ? url?.TrimEnd('/')
            : throw new ConfigurationException([
                $"{nameof(PublicUrl)}: expected an http or https URL that ends with the prefix, got '{url}'.",
            ]);

    private static DataDirectory? AddDefaults(Dictionary<string, string?> values)
    {
        // Scripts would run next to the application's secrets.
        values.TryAdd("Code:Enabled", "false");
        // A silo that is declared dead ends the application's process, after serving duplicates of its grains.
        values.TryAdd("Membership:RemoveSilo", "false");
        // A .NET host allows 30 seconds for its whole shutdown by default.
        values.TryAdd("Workers:HandOverTimeoutSeconds", "15");

        DataDirectory? locked = null;
        var folder = new SiloOptions().DataDirectory;
        if (
            PostgreSql.Equals(
                values.GetValueOrDefault(ProviderKey),
                StringComparison.OrdinalIgnoreCase
            )
        )
        {
            // The application may have Orleans' own tables, which have the same names as ours.
            values.TryAdd("Storage:Database:Schema", "orleansml");
            values.TryAdd("Storage:Artifacts:Kind", PostgreSql);
            locked = values.ContainsKey(DataKey) ? null : LockFreeSubfolder(folder);
        }

        var path = Path.GetFullPath(values.GetValueOrDefault(DataKey) ?? locked?.Path ?? folder);
        values[DataKey] = path;
        values.TryAdd("Silo:Name", CreateName(path));
        return locked;
    }

    private static DataDirectory LockFreeSubfolder(string parent)
    {
        for (var number = 1; ; number++)
        {
            try
            {
                return LockPrivate(Path.Combine(parent, $"{number}"));
            }
            catch (ConfigurationException) when (number < MaxReplicasPerFolder)
            {
                // Another replica on this machine uses it.
            }
        }
    }

    // The standalone server sets the process's umask instead, which a library must not do.
    private static DataDirectory LockPrivate(string path)
    {
        var data = DataDirectory.Lock(path);
        DataDirectory.RestrictToOwner(data.Path);
        return data;
    }

    // Orleans' default name changes at every start, which would split a silo's history and slots.
    private static string CreateName(string dataPath)
    {
        var machine = Environment.MachineName.ToLowerInvariant();
        var readable = string.Concat(
            machine.Where(c => char.IsAsciiLetterOrDigit(c) || c == '-').Take(MaxMachineNameLength)
        );
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{machine} {dataPath}"));
        return $"{readable}-{Convert.ToHexStringLower(hash, 0, 3)}".TrimStart('-');
    }
}
