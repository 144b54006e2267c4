using System.Net;
using OrleansMl.Code.Running;
using OrleansMl.Console;
using OrleansMl.Core.Code;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Operations;
using OrleansMl.Gateway;
using OrleansMl.Gateway.Modules;
using OrleansMl.Gateway.Security;
using OrleansMl.Platform;
using OrleansMl.Storage;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Hosting.Operations;

/// <summary>All of a silo's options, bound and validated. The only place that derives defaults from other options.</summary>
internal sealed class SiloConfiguration
{
    public required SiloOptions Silo { get; init; }

    public required WorkerOptions Workers { get; init; }

    public required MembershipOptions Membership { get; init; }

    public required TelemetryOptions Telemetry { get; init; }

    public required StorageOptions Storage { get; init; }

    public required GatewayOptions Gateway { get; init; }

    public required HttpOptions Http { get; init; }

    public required SecurityOptions Security { get; init; }

    /// <summary>The audit log's retention.</summary>
    public required AuditOptions Audit { get; init; }

    /// <summary>How the silo runs scripts and notebooks.</summary>
    public required CodeOptions Code { get; init; }

    /// <summary>The path of the configuration file; null if there is none.</summary>
    public string? ConfigFile { get; private init; }

    /// <summary>Whether this is one developer's silo: on loopback, and without any security configured.</summary>
    public bool IsLocalOnly =>
        !Silo.Kubernetes
        && IPAddress.TryParse(Silo.AdvertisedAddress, out var address)
        && IPAddress.IsLoopback(address)
        && !Security.IsConfigured()
        && !Security.ClusterTls.IsConfigured();

    /// <summary>Whether the silo runs scripts and notebooks.</summary>
    public bool RunsCode => Code.Enabled ?? (IsLocalOnly && HostPlatform.HasLinuxFacilities);

    /// <summary>Whether other silos can use the same database. A silo on SQLite is always alone.</summary>
    public bool SharesDatabase => Storage.Database.Provider == DatabaseProvider.PostgreSql;

    public bool HasConsole =>
        Silo.Roles.Contains(SiloRoles.Gateway)
        && Fill(ConsoleOptions.Section, new ConsoleOptions()).Enabled;

    public required SiloModules Modules { get; init; }

    /// <summary>The root configuration, for sections bound elsewhere.</summary>
    public required IConfiguration Root { get; init; }

    /// <exception cref="ConfigurationException">The configuration is invalid; every error names its key.</exception>
    public static SiloConfiguration Read(
        IConfigurationRoot root,
        SiloModules modules,
        string? pod,
        string? file,
        StorageClients? clients = null
    )
    {
        var reader = new ConfigurationReader(root);
        var silo = reader.Fill(SiloOptions.Section, new SiloOptions());
        // Orleans' Kubernetes hosting names the silo after its pod. Slots and metadata must use the same name.
        if (silo.Kubernetes && pod is not null)
            silo.Name = pod;
        var storage = DefaultStorage(silo);
        storage.Use(clients ?? new());
        var gateway = new GatewayOptions { SpoolDirectory = DefaultSpool(silo) };
        var configuration = new SiloConfiguration
        {
            Silo = silo,
            Workers = reader.Fill(WorkerOptions.Section, new WorkerOptions()),
            Membership = reader.Fill(MembershipOptions.Section, new MembershipOptions()),
            Telemetry = reader.Fill(TelemetryOptions.Section, new TelemetryOptions()),
            Storage = reader.Fill(ConfigurationSections.Storage, storage),
            Gateway = reader.Fill(GatewayOptions.Section, gateway),
            Http = reader.Fill(HttpOptions.Section, new HttpOptions()),
            Security = reader.Fill(SecurityOptions.Section, new SecurityOptions()),
            Audit = reader.Fill(AuditOptions.Section, new AuditOptions()),
            Code = reader.Fill(CodeOptions.Section, new CodeOptions()),
            ConfigFile = file,
            Root = root,
            Modules = modules,
        };
        if (!configuration.IsLocalOnly)
            configuration.Code.IsolateByDefault();

        // The owning projects bind and validate these. Only their keys are checked here.
        var sections = new ConfigurationSections(modules);
        foreach (var (section, create) in sections.Others)
            reader.Fill(section, create());
        reader.CheckSections(sections, "");
        foreach (var parent in sections.Parents)
            reader.CheckSections(sections, parent);
        string[] errors =
        [
            .. reader.Errors,
            .. DeclaredRanges.Problems(silo, $"{SiloOptions.Section}:"),
            .. silo.Validate(configuration.Security.ClusterTls.IsConfigured()),
            .. DeclaredRanges.Problems(configuration.Workers, $"{WorkerOptions.Section}:"),
            .. DeclaredRanges.Problems(configuration.Membership, $"{MembershipOptions.Section}:"),
            .. DeclaredRanges.Problems(configuration.Telemetry, $"{TelemetryOptions.Section}:"),
            .. DeclaredRanges.Problems(configuration.Http, $"{HttpOptions.Section}:"),
            .. DeclaredRanges.Problems(configuration.Audit, $"{AuditOptions.Section}:"),
            .. DeclaredRanges.Problems(configuration.Code, $"{CodeOptions.Section}:"),
            .. configuration.CheckCode(),
            .. configuration.CheckLibTorch(),
            .. storage.Validate(),
            .. configuration.CheckTogether(),
        ];
        return errors.Length == 0 ? configuration : throw new ConfigurationException(errors);
    }

    /// <summary>Turns authentication on, with the defaults that depend on it, for a reason outside the configuration.</summary>
    public void RequireAuthentication()
    {
        Security.Required = true;
        Code.IsolateByDefault();
    }

    /// <summary>Binds options created by a project's own registration.</summary>
    public T Fill<T>(string section, T options)
        where T : class => new ConfigurationReader(Root).Fill(section, options);

    /// <summary>Where uploads are spooled when nothing else is configured.</summary>
    public static string DefaultSpool(SiloOptions silo) =>
        Path.Combine(Path.GetFullPath(silo.DataDirectory), "uploads");

    private static StorageOptions DefaultStorage(SiloOptions silo)
    {
        var data = Path.GetFullPath(silo.DataDirectory);
        var storage = new StorageOptions();
        storage.Database.ConnectionString = $"Data Source={Path.Combine(data, "oml.db")}";
        storage.Artifacts.Path = Path.Combine(data, "artifacts");
        storage.Artifacts.CachePath = Path.Combine(data, "cache");
        return storage;
    }

    // Silos that do not train may share their settings with those that do.
    private string[] CheckLibTorch()
    {
        try
        {
            if (Silo.Roles.Contains(SiloRoles.Train))
                Workers.FindLibTorch();
            return [];
        }
        catch (InvalidOperationException e)
        {
            return [e.Message];
        }
    }

    private IEnumerable<string> CheckCode()
    {
        if (!RunsCode || !Silo.Roles.Contains(SiloRoles.Train))
            yield break;

        if (HostPlatform.MissingSandbox is { } missing)
        {
            yield return $"Code:Enabled: {missing}";
            yield break;
        }

        foreach (var error in new CodeEnvironments(Code).Validate())
            yield return error;

        var data = Path.TrimEndingDirectorySeparator(Path.GetFullPath(Silo.DataDirectory));
        if (
            Code.WorkDirectory is { } work
            && $"{Path.GetFullPath(work)}/".StartsWith($"{data}/", StringComparison.Ordinal)
        )
            yield return $"Code:WorkDirectory: expected a directory outside the data folder, got '{work}'.";
    }

    private IEnumerable<string> CheckTls()
    {
        const string section = SecurityOptions.Section;
        var https = Silo.Url.StartsWith("https:", StringComparison.OrdinalIgnoreCase);
        if (https != !string.IsNullOrEmpty(Security.Tls.Certificate))
            yield return https
                ? $"{section}:{nameof(Security.Tls)}:{nameof(Security.Tls.Certificate)}: expected a certificate file, got none. A certificate is required because {SiloOptions.Section}:{nameof(Silo.Url)} uses https ({Silo.Url})."
                : $"{SiloOptions.Section}:{nameof(Silo.Url)}: expected https because {section}:{nameof(Security.Tls)}:{nameof(Security.Tls.Certificate)} is set, got '{Silo.Url}'.";
        if (Silo.GrpcUrl?.StartsWith("https:", StringComparison.OrdinalIgnoreCase) == true)
            yield return $"{SiloOptions.Section}:{nameof(Silo.GrpcUrl)}: expected http, got '{Silo.GrpcUrl}'. For gRPC over TLS, use an https address in {SiloOptions.Section}:{nameof(Silo.Url)}, which then also serves gRPC.";
        var cluster = Security.ClusterTls;
        if (cluster.IsConfigured() == string.IsNullOrEmpty(cluster.Authority))
            yield return $"{section}:{nameof(Security.ClusterTls)}: expected both {nameof(cluster.Certificate)} and {nameof(cluster.Authority)} or neither, got only one.";
    }

    // Cross-section validation.
    private IEnumerable<string> CheckTogether()
    {
        foreach (
            var (key, url) in new[]
            {
                (nameof(Silo.Url), Silo.Url),
                (nameof(Silo.GrpcUrl), Silo.GrpcUrl),
            }
        )
        {
            if (url is not null && RejectionOf(url) is { } rejected)
                yield return $"{SiloOptions.Section}:{key}: {rejected}";
        }
        foreach (var error in CheckTls())
            yield return error;
        if (
            Silo.Kubernetes
            && Storage.Database.Provider == OrleansMl.Storage.Operations.DatabaseProvider.Sqlite
        )
            yield return $"Storage:Database:Provider: expected PostgreSql because {SiloOptions.Section}:{nameof(Silo.Kubernetes)} is enabled, got Sqlite. SQLite supports only one silo process.";
        if (
            IPAddress.TryParse(Silo.AdvertisedAddress, out var address)
            && !IPAddress.IsLoopback(address)
            && Storage.Database.Provider == OrleansMl.Storage.Operations.DatabaseProvider.Sqlite
        )
            yield return $"Storage:Database:Provider: expected PostgreSql, got Sqlite. SQLite supports only one silo process, but this silo is configured to accept connections from other silos at {Silo.AdvertisedAddress}.";
    }

    private string? RejectionOf(string url)
    {
        try
        {
            GatewaySecurity.RequireKeysBeyondLoopback([url], Security);
            return null;
        }
        catch (InvalidOperationException e)
        {
            return e.Message;
        }
    }
}
