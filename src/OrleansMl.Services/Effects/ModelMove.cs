using System.Globalization;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Effects;
using OrleansMl.Core.Models;

namespace OrleansMl.Services.Effects;

/// <summary>A model as it is, or would be, after a change.</summary>
internal sealed class ModelMove(ModelChange change, ModelSnapshot model, DateTimeOffset now)
{
    public ModelSnapshot After { get; } = Apply(change, model, now);

    /// <summary>Whether the version is not registered yet, so that its inputs and outputs are unknown.</summary>
    public bool IsPlanned => change.Version == model.NextVersion();

    /// <summary>The version that the moved alias had before; null for a new version or a new alias.</summary>
    public int? Previous
    {
        get
        {
            if (After.History.FirstOrDefault(move => move.Alias == change.Alias) is not { } last)
                return null;
            var previous = last.From
                ?? (change.Alias == PromotionPolicy.ChampionAlias ? model.LatestVersion : 0);
            return previous != change.Version && model.IsServable(previous) ? previous : null;
        }
    }

    /// <summary>The affected aliases, and the empty reference if it is affected.</summary>
    public IEnumerable<string> References => After.Aliases.Keys.Append("").Where(Affects);

    /// <summary>Checks whether the change decides where a reference leads.</summary>
    public bool Affects(string reference) =>
        change.Alias is { } alias
            ? reference == alias
                || (reference.Length == 0 && alias == PromotionPolicy.ChampionAlias)
            : !int.TryParse(reference, CultureInfo.InvariantCulture, out _)
                && Resolve(reference) == change.Version;

    public int? Resolve(string reference) => VersionReferences.FindServable(After, reference);

    private static ModelSnapshot Apply(ModelChange change, ModelSnapshot model, DateTimeOffset now)
    {
        if (change.Version == model.NextVersion())
            model = model with { LatestVersion = change.Version.Value };
        if (change.Alias is not { } alias)
            return model;

        int? holder = model.Aliases.TryGetValue(alias, out var number) ? number : null;
        if (holder == change.Version)
            return model;

        var aliases = model.Aliases.ToDictionary();
        aliases.Remove(alias);
        if (change.Version is { } version)
            aliases[alias] = version;
        var move = new AliasChange
        {
            Alias = alias,
            From = holder,
            To = change.Version,
            At = now,
        };
        return model with { Aliases = aliases, History = [move, .. model.History] };
    }
}
