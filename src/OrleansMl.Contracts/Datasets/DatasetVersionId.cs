using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Datasets;

/// <summary>A version of a dataset, written <c>name@version</c>, for example <c>fashion@1</c>. Versions count from 1.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetVersionId")]
[JsonConverter(typeof(ParsableJsonConverter<DatasetVersionId>))]
public readonly record struct DatasetVersionId : IParsable<DatasetVersionId>
{
    /// <summary>Creates an id from a valid name and a version of 1 or more.</summary>
    /// <exception cref="FormatException">The name violates the rules of <see cref="ResourceName"/>, or the version is below 1.</exception>
    public DatasetVersionId(string name, int version)
    {
        Name = ResourceName.Check(name, "dataset");
        Version = VersionText.Check(name, version, "dataset");
    }

    /// <summary>The dataset's name.</summary>
    [Id(0)]
    public string Name { get; }

    /// <summary>The version's number, 1 or more.</summary>
    [Id(1)]
    public int Version { get; }

    /// <summary>Parses <c>name@version</c>.</summary>
    /// <exception cref="FormatException">The string is not of the form <c>name@version</c>.</exception>
    public static DatasetVersionId Parse(string s, IFormatProvider? provider = null) =>
        TryParse(s, provider, out var id)
            ? id
            : throw new FormatException(
                $"'{s}' is not a dataset version: expected name@version, for example fashion@1."
            );

    /// <summary>Parses a dataset version ID, and returns false if the string is not of the form <c>name@version</c>.</summary>
    public static bool TryParse(
        [NotNullWhen(true)] string? s,
        IFormatProvider? provider,
        out DatasetVersionId result
    )
    {
        var valid = VersionText.TryParse(s, out var name, out var version);
        result = valid ? new DatasetVersionId(name!, version) : default;
        return valid;
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Name}@{Version}";
}
