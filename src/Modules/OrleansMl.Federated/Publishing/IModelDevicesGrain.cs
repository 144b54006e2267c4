namespace OrleansMl.Federated.Publishing;

/// <summary>Stores which of a model's aliases an operator has published or unpublished. Keyed by the model's name.</summary>
[Alias("oml.IModelDevicesGrain")]
internal interface IModelDevicesGrain : IGrainWithStringKey
{
    [Alias("Get")]
    Task<IReadOnlyDictionary<string, AliasSetting>> GetAsync(CancellationToken cancellationToken);

    [Alias("Set")]
    Task SetAsync(string alias, AliasSetting setting, CancellationToken cancellationToken);
}
