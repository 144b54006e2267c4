using System.Net;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Serving.Acceleration;

namespace OrleansMl.Hosting.Operations;

/// <summary>
/// The name, roles, network addresses, data folder and training devices of this silo (one server process of the cluster).
/// </summary>
internal sealed class SiloOptions
{
    /// <summary>The configuration section name.</summary>
    public const string Section = "Silo";

    /// <summary>
    /// The silo's name, which must be unique in its cluster. The IDs of the silo's compute slots begin with this name. Default
    /// <c>silo-1</c>, which is sufficient if the cluster has only one silo.
    /// </summary>
    public string Name { get; set; } = "silo-1";

    /// <summary>The cluster to join. Silos with the same ID and database discover each other. Default <c>oml</c>.</summary>
    public string ClusterId { get; set; } = "oml";

    /// <summary>
    /// The ID under which the cluster's state is stored in the database. When you replace a cluster, keep this ID the same, even if
    /// <c>ClusterId</c> changes. Default <c>oml</c>.
    /// </summary>
    public string ServiceId { get; set; } = "oml";

    /// <summary>
    /// The silo's roles: <c>gateway</c> (serves the API), <c>serve</c> (computes predictions) and <c>train</c> (trains models). Default:
    /// all three roles.
    /// </summary>
    public IReadOnlyList<string> Roles { get; set; } = SiloRoles.All;

    /// <summary>
    /// The HTTP listen address. Every silo serves health checks and metrics at this address. Silos also use it to download artifacts from
    /// each other. A silo with the role <c>gateway</c> also serves the API. Port 0 picks a free port. Default <c>http://127.0.0.1:8080</c>.
    /// </summary>
    public string Url { get; set; } = "http://127.0.0.1:8080";

    /// <summary>
    /// The listen address for gRPC without TLS. The silo must have the role <c>gateway</c>. The gRPC port accepts only HTTP/2, because
    /// client and server cannot negotiate the HTTP version without TLS. Port 0 picks a free port. Default: no separate gRPC port is opened.
    /// </summary>
    public string? GrpcUrl
    {
        get;
        // An empty value lets one silo override the address in a shared configuration file.
        set => field = string.IsNullOrEmpty(value) ? null : value;
    }

    /// <summary>
    /// The address at which other silos reach this one. Default 127.0.0.1, for silos on one machine. An address other than loopback
    /// requires mutual TLS (<c>Security:ClusterTls</c>) or <c>Silo:TrustedNetwork</c>.
    /// </summary>
    public string AdvertisedAddress { get; set; } = "127.0.0.1";

    /// <summary>The port on which other silos connect to this one; 0 picks a free port. Default 0.</summary>
    [Range(0, 65_535)]
    public int SiloPort { get; set; }

    /// <summary>
    /// The port on which trusted .NET clients call the cluster directly through Orleans (the grain interfaces). Port 0 picks a free port.
    /// Direct calls need a token (<c>ClusterTokens:GrainCalls</c>), unless the silo listens on loopback and has no security configured.
    /// Default: the port stays closed.
    /// </summary>
    [Range(0, 65_535)]
    public int? GatewayPort { get; set; }

    /// <summary>
    /// Set this to true to confirm that only this cluster's machines can reach <c>Silo:AdvertisedAddress</c>. A private network or a
    /// network policy can ensure that. You do not need this option if <c>Security:ClusterTls</c> is configured. Without
    /// <c>Security:ClusterTls</c>, traffic between silos is unauthenticated. Default false.
    /// </summary>
    public bool TrustedNetwork { get; set; }

    /// <summary>
    /// Labels that describe this silo, such as <c>zone: a</c>. A training run can require a silo that has certain labels. A silo can have
    /// at most 32 labels.
    /// </summary>
    public IReadOnlyDictionary<string, string> Labels { get; set; } =
        new Dictionary<string, string>();

    /// <summary>
    /// Directory for the embedded database, artifacts, scratch files and sockets. Each silo process needs its own directory. Default
    /// <c>oml-data</c> in the working directory.
    /// </summary>
    public string DataDirectory { get; set; } = "oml-data";

    /// <summary>
    /// Minimum free bytes on each disk that the silo writes to (data folder, artifacts, uploads, temporary files). On a small disk, this
    /// minimum is capped at 10% of the disk's size. When a disk is below the minimum, the silo accepts no new runs and hands its current
    /// runs over to other silos. Models that are already loaded keep serving predictions. Default 256 MiB.
    /// </summary>
    [Range(0, double.PositiveInfinity)]
    public long MinFreeBytes { get; set; } = 256L << 20;

    /// <summary>
    /// The devices that this silo trains on, such as <c>cpu:0</c> or <c>cuda:1</c>; at most 64. Each device is one compute slot, which runs
    /// one task at a time. If the list contains only GPUs, the silo adds <c>cpu:0</c>. Default: one <c>cpu:0</c>.
    /// </summary>
    public IReadOnlyList<string> Slots { get; set; } = ["cpu:0"];

    /// <summary>
    /// The GPUs that this silo serves models on, each with an optional memory budget: <c>cuda:0=8GiB,cuda:1</c> or
    /// <c>webgpu:0</c>. The default budget is 4 GiB. At most one can be a <c>webgpu</c> device. Default: none.
    /// </summary>
    public IReadOnlyList<string> ServingDevices { get; set; } = [];

    /// <summary>Shows Orleans' dashboard under <c>/dashboard</c>. Default false.</summary>
    public bool Dashboard { get; set; }

    /// <summary>
    /// Whether the silo reads its name, address and cluster ID from its Kubernetes pod. With this option enabled, silos whose pods were
    /// deleted are declared dead immediately. Default false.
    /// </summary>
    public bool Kubernetes { get; set; }

    /// <summary>Returns the validation errors, each with the key, the expected value and the actual value.</summary>
    /// <param name="clusterTls">Whether silos authenticate each other.</param>
    public IEnumerable<string> Validate(bool clusterTls = false)
    {
        foreach (
            var (key, value) in new[]
            {
                (nameof(Name), Name),
                (nameof(ClusterId), ClusterId),
                (nameof(ServiceId), ServiceId),
            }
        )
        {
            if (!ResourceName.IsValid(value))
                yield return $"{Section}:{key}: expected 1 to {ResourceName.MaxLength} characters, got '{value}'. Use only lower-case letters, digits, '.', '_' and '-', and begin with a letter or digit.";
        }
        if (Roles.Count == 0 || Roles.Distinct().Count() != Roles.Count)
            yield return $"{Section}:{nameof(Roles)}: expected one or more of {string.Join(", ", SiloRoles.All)} without duplicates, got '{string.Join(", ", Roles)}'.";
        foreach (var role in Roles.Where(role => !SiloRoles.All.Contains(role)))
            yield return $"{Section}:{nameof(Roles)}: expected {string.Join(", ", SiloRoles.All)}, got '{role}'.";
        if (!IsHttpAddress(Url))
            yield return $"{Section}:{nameof(Url)}: expected http://ADDRESS:PORT or https://ADDRESS:PORT (such as http://127.0.0.1:8080), got '{Url}'. ADDRESS must be an IP address, 'localhost' or '+' (all interfaces).";
        if (GrpcUrl is not null && !IsHttpAddress(GrpcUrl))
            yield return $"{Section}:{nameof(GrpcUrl)}: expected http://ADDRESS:PORT (such as http://127.0.0.1:8081), got '{GrpcUrl}'. ADDRESS must be an IP address, 'localhost' or '+' (all interfaces).";
        else if (GrpcUrl is not null && PortOf(GrpcUrl) != 0 && PortOf(GrpcUrl) == PortOf(Url))
            yield return $"{Section}:{nameof(GrpcUrl)}: expected a different port from {nameof(Url)}, got {PortOf(GrpcUrl)} for both.";
        if (GrpcUrl is not null && !Roles.Contains(SiloRoles.Gateway))
            yield return $"{Section}:{nameof(GrpcUrl)}: can only be set on a silo that has the role '{SiloRoles.Gateway}'. Add that role, or remove the address '{GrpcUrl}'.";
        if (!IPAddress.TryParse(AdvertisedAddress, out var advertised))
            yield return $"{Section}:{nameof(AdvertisedAddress)}: expected an IP address, got '{AdvertisedAddress}'.";
        else if (!Kubernetes && !IPAddress.IsLoopback(advertised) && !TrustedNetwork && !clusterTls)
            yield return $"{Section}:{nameof(AdvertisedAddress)}: expected a loopback address, got '{AdvertisedAddress}'. Traffic between silos is not authenticated, so any other address requires mutual TLS (Security:ClusterTls). Alternatively, set {Section}:{nameof(TrustedNetwork)}=true to confirm that only this cluster's machines can reach the address.";
        if (Kubernetes && !TrustedNetwork && !clusterTls)
            yield return $"{Section}:{nameof(TrustedNetwork)}: expected true when {Section}:{nameof(Kubernetes)} is enabled, got false. Set it to true to confirm that a network policy stops other pods from reaching the silo ports. Alternatively, configure mutual TLS (Security:ClusterTls).";
        if (GatewayPort is { } port && port != 0 && port == SiloPort)
            yield return $"{Section}:{nameof(GatewayPort)}: expected a different port from {nameof(SiloPort)}, got {GatewayPort} for both.";
        if (Labels.Count > 32)
            yield return $"{Section}:{nameof(Labels)}: expected at most 32, got {Labels.Count}.";
        foreach (var label in Labels.Keys.Where(label => !ResourceName.IsValid(label)))
            yield return $"{Section}:{nameof(Labels)}: expected names of lower-case letters, digits, '.', '_' and '-', got '{label}'.";
        if (string.IsNullOrWhiteSpace(DataDirectory))
            yield return $"{Section}:{nameof(DataDirectory)}: expected a folder, got '{DataDirectory}'.";
        if (Slots.Count is < 1 or > 64 || Slots.Distinct().Count() != Slots.Count)
            yield return $"{Section}:{nameof(Slots)}: expected 1 to 64 devices without duplicates, got '{string.Join(", ", Slots)}'.";
        foreach (var slot in Slots.Where(slot => !IsDevice(slot)))
            yield return $"{Section}:{nameof(Slots)}: expected cpu:N or cuda:N, got '{slot}'.";
        foreach (var error in ValidateServingDevices())
            yield return $"{Section}:{nameof(ServingDevices)}: {error}";
    }

    /// <summary>Returns the valid entries of <see cref="ServingDevices"/>.</summary>
    public IReadOnlyList<GpuBudget> ServingBudgets() =>
        [.. ServingDevices.Select(GpuBudget.Parse).OfType<GpuBudget>()];

    /// <summary>
    /// Returns the devices of the compute slots. A GPU node always has a CPU slot, so that CPU-only tasks use its cores without occupying a
    /// GPU.
    /// </summary>
    public IReadOnlyList<string> TrainingDevices()
    {
        if (!Roles.Contains(SiloRoles.Train))
            return [];
        return Slots.Any(slot => slot.StartsWith("cpu:", StringComparison.Ordinal))
            ? Slots
            : [.. Slots, "cpu:0"];
    }

    private IEnumerable<string> ValidateServingDevices()
    {
        foreach (var entry in ServingDevices.Where(entry => GpuBudget.Parse(entry) is null))
            yield return $"expected cuda:N or webgpu:N with an optional budget, as in cuda:0=8GiB or webgpu:0=512MiB, got '{entry}'.";

        var budgets = ServingBudgets();
        var all = string.Join(", ", ServingDevices);
        if (
            budgets.DistinctBy(budget => budget.Device, StringComparer.Ordinal).Count()
            != budgets.Count
        )
            yield return $"expected each device once, got '{all}'.";
        else if (budgets.Count(budget => budget.KindName == "webgpu") > 1)
            yield return $"expected at most one webgpu device, got '{all}'. ONNX Runtime uses one WebGPU adapter per process, so start a silo for each.";
        if (budgets.Count > 0 && !Roles.Contains(SiloRoles.Serve, StringComparer.Ordinal))
            yield return $"can only be set on a silo that has the role '{SiloRoles.Serve}'. Add that role, or remove '{all}'.";
    }

    private static bool IsDevice(string slot) =>
        slot.Split(':') is ["cpu" or "cuda", var number]
        && number.Length is >= 1 and <= 3
        && number.All(char.IsAsciiDigit);

    private static int? PortOf(string url) => ReadAddress(url)?.Port;

    private static Uri? ReadAddress(string url) =>
        Uri.TryCreate(
            url.Replace("://+", "://0.0.0.0", StringComparison.Ordinal),
            UriKind.Absolute,
            out var uri
        )
            ? uri
            : null;

    private static bool IsHttpAddress(string url) =>
        ReadAddress(url) is { } uri
        && (uri.Scheme == Uri.UriSchemeHttp || uri.Scheme == Uri.UriSchemeHttps)
        && uri.AbsolutePath == "/"
        && uri.Query.Length == 0
        && (uri.Host == "localhost" || IPAddress.TryParse(uri.Host.Trim('[', ']'), out _));
}
