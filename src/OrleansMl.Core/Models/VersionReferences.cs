using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Models;

/// <summary>Finds the version that a number, an alias or the empty reference stands for.</summary>
public static class VersionReferences
{
    /// <summary>Resolves a version reference. An empty one means <c>champion</c>, or else the latest version.</summary>
    /// <exception cref="NotFoundException">No such version.</exception>
    public static ModelVersionId Resolve(ModelSnapshot model, string reference)
    {
        ArgumentNullException.ThrowIfNull(model);
        ArgumentNullException.ThrowIfNull(reference);
        var version = NumberOf(model, reference);
        return model.IsServable(version)
            ? new(model.Name, version)
            : throw new NotFoundException(model.ExplainNotServable(version));
    }

    /// <summary>Like <see cref="Resolve"/>, but returns null if the reference leads to no version that can be served.</summary>
    public static int? FindServable(ModelSnapshot model, string reference)
    {
        var exists =
            reference is "" or "latest"
            || int.TryParse(reference, CultureInfo.InvariantCulture, out _)
            || model.Aliases.ContainsKey(reference);
        return exists && NumberOf(model, reference) is var version && model.IsServable(version)
            ? version
            : null;
    }

    /// <summary>Returns the number that a reference stands for, whether or not that version can be served.</summary>
    /// <exception cref="NotFoundException">No such alias.</exception>
    public static int NumberOf(ModelSnapshot model, string reference)
    {
        ArgumentNullException.ThrowIfNull(model);
        ArgumentNullException.ThrowIfNull(reference);
        if (reference.Length == 0)
            return model.Aliases.GetValueOrDefault("champion", model.LatestVersion);
        if (reference == "latest")
            return model.LatestVersion;
        if (int.TryParse(reference, CultureInfo.InvariantCulture, out var number))
            return number;
        if (model.RowClasses?.Resolve(reference) is { } earlier)
            return earlier;
        return model.Aliases.TryGetValue(reference, out var aliased)
            ? aliased
            : throw new NotFoundException(
                $"Model '{model.Name}' has no version or alias '{reference}'. Available aliases: {(model.Aliases.Count == 0 ? "none" : string.Join(", ", model.Aliases.Keys.Order(StringComparer.Ordinal)))}."
            );
    }
}
