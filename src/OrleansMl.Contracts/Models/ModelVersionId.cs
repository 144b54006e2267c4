using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Models;

/// <summary>A version of a model, written <c>name@version</c>, for example <c>churn@7</c>. Versions count from 1.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ModelVersionId")]
[JsonConverter(typeof(ParsableJsonConverter<ModelVersionId>))]
public readonly record struct ModelVersionId : IParsable<ModelVersionId>
{
    /// <summary>Creates an id from a valid name and a version of 1 or more.</summary>
    /// <exception cref="FormatException">The name violates the rules of <see cref="ResourceName"/>, or the version is below 1.</exception>
    public ModelVersionId(string name, int version)
    {
        Name = ResourceName.Check(name, "model");
        Version = VersionText.Check(name, version, "model");
    }

    /// <summary>The model's name.</summary>
    [Id(0)]
    public string Name { get; }

    /// <summary>The version's number, 1 or more.</summary>
    [Id(1)]
    public int Version { get; }

    /// <summary>Parses a model version id of the form <c>name@version</c>.</summary>
    /// <exception cref="FormatException">The string does not have the form <c>name@version</c>.</exception>
    public static ModelVersionId Parse(string s, IFormatProvider? provider = null) =>
        TryParse(s, provider, out var id)
            ? id
            : throw new FormatException(
                $"'{s}' is not a model version: expected name@version, for example churn@7."
            );

    /// <summary>Parses a model version id of the form <c>name@version</c>. Returns false if the string is not a valid id.</summary>
    public static bool TryParse(
        [NotNullWhen(true)] string? s,
        IFormatProvider? provider,
        out ModelVersionId result
    )
    {
        var valid = VersionText.TryParse(s, out var name, out var version);
        result = valid ? new ModelVersionId(name!, version) : default;
        return valid;
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Name}@{Version}";
}
