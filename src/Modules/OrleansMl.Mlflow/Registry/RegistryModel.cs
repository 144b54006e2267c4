using OrleansMl.Contracts.Models;
using OrleansMl.Mlflow.Stores;

namespace OrleansMl.Mlflow.Registry;

/// <summary>A model as MLflow's client sees it.</summary>
/// <param name="Record">Its metadata, which is not stored yet if MLflow's client never changed the model.</param>
/// <param name="State">Its versions and aliases, which may be none.</param>
internal sealed record RegistryModel(RegisteredModelRecord Record, ModelSnapshot State)
{
    /// <summary>The name in OrleansMl.</summary>
    public string Id => Record.Model;

    public static RegistryModel Of(RegisteredModelRecord record, ModelSnapshot? state) =>
        new(
            record,
            state
                ?? new()
                {
                    Name = record.Model,
                    LatestVersion = 0,
                    Aliases = new Dictionary<string, int>(),
                }
        );

    /// <summary>Lists the aliases as the client spelled them.</summary>
    public IEnumerable<(string Alias, int Version)> Aliases() =>
        State
            .Aliases.OrderBy(pair => pair.Key, StringComparer.Ordinal)
            .Select(pair =>
                (Record.AliasSpellings.GetValueOrDefault(pair.Key, pair.Key), pair.Value)
            );
}
