using System.Security.Cryptography;
using System.Text;
using OrleansMl.Client.Rows;

namespace OrleansMl.Client.Typed.Lifecycle;

/// <summary>Hashes that are the same in every process.</summary>
internal static class Fingerprints
{
    private const int Bytes = 10;

    public static string Of(params IEnumerable<string> parts) =>
        Convert.ToHexStringLower(
            SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', parts))),
            0,
            Bytes
        );

    /// <summary>Hashes what a model sees of a class: the names and kinds of its columns, and the members of its enums.</summary>
    public static string OfClass(Type type) =>
        Of(
            RowType
                .FlatMembersOf(type)
                .Where(member => member is { Kind: not null, ExcludedBy: null })
                .Select(Describe)
                .Order(StringComparer.Ordinal)
        );

    /// <summary>
    /// Makes each later version of a label a class of its own, so that silos with an earlier one keep their model version. The result
    /// ends with the fingerprint of the type.
    /// </summary>
    public static string OfClass(Type type, RowMember? label) =>
        label?.LabelVersion > 1
            ? $"{Of(OfClass(type), label.Column)}.{OfClass(type)}"
            : OfClass(type);

    private static string Describe(RowMember member)
    {
        var values = member.Type.IsEnum ? Enum.GetNames(member.Type) : [];
        return $"{member.Column}:{member.Kind}:{string.Join(',', values.Order(StringComparer.Ordinal))}";
    }
}
