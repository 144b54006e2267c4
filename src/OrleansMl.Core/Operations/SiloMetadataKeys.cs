namespace OrleansMl.Core.Operations;

/// <summary>Keys of the metadata that each silo publishes; placement and the cluster's status read them.</summary>
public static class SiloMetadataKeys
{
    /// <summary>The silo's name, which prefixes its slot IDs.</summary>
    public const string Name = "oml.name";

    /// <summary>The software version, with the short commit hash if known.</summary>
    public const string Version = "oml.version";

    /// <summary>The silo's comma-separated <see cref="SiloRoles"/>.</summary>
    public const string Roles = "oml.roles";

    /// <summary>The slots' comma-separated accelerator kinds: <c>cpu</c>, <c>cuda</c>. Empty without the train role.</summary>
    public const string Accelerators = "oml.accelerators";

    /// <summary>The comma-separated kinds of the GPUs that serve models: <c>cuda</c>, <c>webgpu</c>. Absent if there are none.</summary>
    public const string ServingDevices = "oml.serving.devices";

    /// <summary>The machine's memory in bytes, formatted with the invariant culture.</summary>
    public const string Memory = "oml.memory";

    /// <summary>The gateway's address, if the silo has the gateway role.</summary>
    public const string GatewayUrl = "oml.gateway";

    /// <summary>The gateway's gRPC address, which equals <see cref="GatewayUrl"/> under TLS. Absent if the silo does not serve gRPC.</summary>
    public const string GrpcUrl = "oml.grpc";

    /// <summary>The silo's HTTP address regardless of role, from which other silos fetch artifacts.</summary>
    public const string HttpUrl = "oml.http";

    /// <summary>The prefix of label keys, as in <c>oml.label.zone</c>.</summary>
    public const string LabelPrefix = "oml.label.";

    /// <summary>Present if the silo runs scripts and notebooks.</summary>
    public const string RunsCode = "oml.code";

    /// <summary>Present if the silo responds to link probes.</summary>
    public const string ProbesLinks = "oml.links";
}
