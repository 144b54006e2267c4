using System.Text.Json.Serialization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Deltas;

namespace OrleansMl.Grains.Datasets;

/// <summary>A manifest as it is stored: see <see cref="ManifestDelta"/>.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PackedManifest")]
internal sealed record PackedManifest
{
    [Id(0)]
    public required DatasetManifest Header { get; init; }

    [Id(1)]
    public required byte[] Delta { get; init; }

    /// <summary>The version that <see cref="Delta"/> is relative to; null if it is self-contained.</summary>
    [Id(2)]
    public int? Base { get; init; }

    /// <summary>When the base's content last changed. Applying the delta to any other content would give wrong lists.</summary>
    [Id(3)]
    public DateTimeOffset? BaseChangedAt { get; init; }

    /// <summary>How often the record was rewritten, so that a delayed write cannot undo a later one.</summary>
    [Id(4)]
    public int Revision { get; init; }

    /// <summary>Whether the dataset's encoding is that of the base, and not in <see cref="Header"/>. Only the storage sets it.</summary>
    [Id(5)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasBaseEncoding { get; init; }

    public static PackedManifest Of(DatasetManifest manifest, DatasetManifest? basis) =>
        new()
        {
            Header = ManifestDelta.HeaderOf(manifest),
            Delta = ManifestDelta.Encode(manifest, basis),
            Base = basis?.Id.Version,
            BaseChangedAt = ChangedAt(basis),
        };

    public DatasetManifest Unpack(DatasetManifest? basis) =>
        ChangedAt(basis) == BaseChangedAt
            ? ManifestDelta.Decode(CompleteHeader(basis), Delta, basis)
            : throw new UnavailableException(
                $"The manifest of dataset {Header.Id} builds on version {Base}, whose record is missing or has changed. Try again; if the error persists, restore the database from a backup."
            );

    public bool IsSameWrite(PackedManifest other) =>
        (Revision, Base, ChangedAt(Header)) == (other.Revision, other.Base, ChangedAt(other.Header))
        && Delta.AsSpan().SequenceEqual(other.Delta);

    private DatasetManifest CompleteHeader(DatasetManifest? basis) =>
        HasBaseEncoding && basis?.Form?.Encoding is { } encoding
            ? Header with
            {
                Form = (Header.Form ?? new()) with { Encoding = encoding },
            }
            : Header;

    private static DateTimeOffset? ChangedAt(DatasetManifest? manifest) =>
        manifest?.ErasedAt ?? manifest?.CreatedAt;
}
