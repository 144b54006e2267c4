using System.ComponentModel;
using OrleansMl.Federated.Core;

namespace OrleansMl.Federated.Routes;

[Description("A device as operators see it.")]
internal sealed record DeviceDescription(
    [property: Description("The device's registry record.")] DeviceRow Device,
    [property: Description("The device's labels.")] IReadOnlyDictionary<string, string> Labels,
    [property: Description("After forgetting, what could not be undone.")] string? Warning = null
);
