namespace OrleansMl.Federated.Publishing;

[GenerateSerializer]
[Alias("oml.ModelDevicesState")]
internal sealed record ModelDevicesState
{
    [Id(0)]
    public IReadOnlyDictionary<string, AliasSetting> Aliases { get; init; } =
        new Dictionary<string, AliasSetting>();
}
