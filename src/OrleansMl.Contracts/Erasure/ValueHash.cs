using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Erasure;

/// <summary>The keyed hash of an erased value.</summary>
/// <param name="Hash">The first 128 bits of the value's HMAC-SHA256, in hexadecimal.</param>
/// <param name="Filter">A fast keyed 24-bit hash, which rules out most other values.</param>
/// <param name="SearchLength">The value's length in UTF-8 bytes, or 0 if the value is matched only in the named columns.</param>
[GenerateSerializer, Immutable]
[Alias("oml.ValueHash")]
public sealed record ValueHash(string Hash, int Filter, int SearchLength)
{
    /// <summary>Whether matches outside the named columns are erased, as those of an email address are. Otherwise, they are only listed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    [Id(0)]
    public bool IsErasedEverywhere { get; init; }
}
