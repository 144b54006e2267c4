using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace OrleansMl.Platform;

/// <summary>Selects the Linux or the portable implementation of each operating system facility, once per process (ADR 0038).</summary>
public static class HostPlatform
{
    /// <summary>The environment variable that, set to <c>1</c> or <c>true</c>, selects the portable implementations on Linux too.</summary>
    public const string PortableVariable = "OML_PORTABLE";

    /// <summary>Whether this process may use epoll, <c>/proc</c>, control groups, namespaces and glibc's extensions.</summary>
    [SupportedOSPlatformGuard("linux")]
    public static bool HasLinuxFacilities { get; } =
        OperatingSystem.IsLinux()
        && Environment.GetEnvironmentVariable(PortableVariable)?.ToUpperInvariant()
            is not ("1" or "TRUE");

    /// <summary>The runtime identifier for messages, which mentions <see cref="PortableVariable"/> if it is in effect.</summary>
    public static string Name =>
        OperatingSystem.IsLinux() && !HasLinuxFacilities
            ? $"{RuntimeInformation.RuntimeIdentifier} with {PortableVariable}"
            : RuntimeInformation.RuntimeIdentifier;

    /// <summary>Why scripts and notebooks cannot run in this process, or null if they can.</summary>
    public static string? MissingSandbox =>
        HasLinuxFacilities
            ? null
            : $"Scripts and notebooks run only on Linux: their sandbox and resource limits are not available on {Name}. Run the silo in WSL 2, in a container or on a Linux machine.";

    /// <summary>Whether LightGBM is published for this CPU.</summary>
    public static bool CanTrainTrees => RuntimeInformation.ProcessArchitecture is Architecture.X64;

    /// <summary>Starts, stops and kills silos and workers.</summary>
    public static IProcessControl Processes { get; } =
        HasLinuxFacilities ? new LinuxProcessControl() : new PortableProcessControl();

    /// <summary>Connects a silo and its workers.</summary>
    public static ILocalTransport Transport { get; } =
        HasLinuxFacilities ? new UnixSocketTransport() : new NamedPipeTransport();
}
