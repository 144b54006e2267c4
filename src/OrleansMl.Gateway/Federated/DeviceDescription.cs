using OrleansMl.Core.Federated;

namespace OrleansMl.Gateway.Federated;

/// <summary>A device as operators see it.</summary>
/// <param name="Device">The device's registry record.</param>
/// <param name="Labels">The device's labels.</param>
internal sealed record DeviceDescription(
    DeviceRow Device,
    IReadOnlyDictionary<string, string> Labels
);
