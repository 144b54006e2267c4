using System.ComponentModel;

namespace OrleansMl.Federated.Routes;

[Description("A request to register devices in bulk, for simulations or migrations.")]
internal sealed record DevicesRequest
{
    [Description("The number of devices, 1 to 10,000.")]
    public required int Count { get; init; }

    [Description("The labels to assign to every device.")]
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    [Description(
        "The project whose jobs the devices take part in. Default: the caller's only project, or else the default project."
    )]
    public string? Project { get; init; }
}
