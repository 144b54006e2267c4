using System.Globalization;

namespace OrleansMl.Core.Datasets;

/// <summary>The dataset that a document names.</summary>
/// <param name="Version">The version; null for the latest at submission.</param>
public sealed record DatasetReference(string Name, int? Version)
{
    /// <summary>Reads <c>name</c>, <c>name@3</c> or <c>name@latest</c>.</summary>
    public static DatasetReference Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return text.Split('@') is [var name, var version] && version != "latest"
            ? new(name, int.Parse(version, CultureInfo.InvariantCulture))
            : new(text.Split('@')[0], null);
    }

    /// <summary><c>name@3</c> or <c>name@latest</c>.</summary>
    public override string ToString() => Version is { } v ? $"{Name}@{v}" : $"{Name}@latest";
}
