using OrleansMl.Federated.Core;

namespace OrleansMl.Federated.Routes;

/// <summary>A device as operators see it.</summary>
/// <param name="Device">The device's registry record.</param>
/// <param name="Labels">The device's labels.</param>
/// <param name="Warning">After forgetting, what could not be undone.</param>
internal sealed record DeviceDescription(
    DeviceRow Device,
    IReadOnlyDictionary<string, string> Labels,
    string? Warning = null
);
