using OrleansMl.Contracts.Models;

namespace OrleansMl.Contracts.Training.Online;

/// <summary>The versions that a registration could replace. 0 stands for none.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ServedVersions")]
public sealed record ServedVersions
{
    /// <summary>The version with the alias <c>champion</c>.</summary>
    [Id(0)]
    public int Champion { get; init; }

    /// <summary>The latest version, if it serves because there is no champion.</summary>
    [Id(1)]
    public int Latest { get; init; }

    /// <summary>The version with the registration's promotion alias.</summary>
    [Id(2)]
    public int Aliased { get; init; }

    /// <summary>Reads them from a model, which is null if it has no version yet.</summary>
    public static ServedVersions Of(ModelSnapshot? model, string promotionAlias)
    {
        if (model is null)
            return new();

        var champion = model.Aliases.GetValueOrDefault("champion");
        return new()
        {
            Champion = champion,
            Latest = champion == 0 ? model.LatestVersion : 0,
            Aliased = model.Aliases.GetValueOrDefault(promotionAlias),
        };
    }
}
