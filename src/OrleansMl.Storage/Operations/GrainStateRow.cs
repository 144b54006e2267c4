using System.Text;

namespace OrleansMl.Storage.Operations;

/// <summary>Identifies a row of <c>OrleansStorage</c> as Orleans' ADO.NET provider does.</summary>
internal static class GrainStateRow
{
    /// <summary>The condition that selects the row by the parameters of <see cref="Identify"/>.</summary>
    public const string Condition =
        "GrainIdHash = @key_hash AND GrainTypeHash = @name_hash AND ServiceId = @service AND GrainTypeString = @name AND GrainIdN0 = @n0 AND GrainIdN1 = @n1 AND COALESCE(GrainIdExtensionString, '') = @key";

    public static (string Name, object? Value)[] Identify(
        string serviceId,
        string stateName,
        GrainId grainId
    )
    {
        var (number, text) = Split(grainId);
        byte[] hashed = [.. number, .. Encoding.UTF8.GetBytes(text)];
        if (BitConverter.IsLittleEndian)
            Array.Reverse(hashed);

        return
        [
            ("service", serviceId),
            ("name", stateName),
            ("name_hash", (int)StableHash.ComputeHash(Encoding.UTF8.GetBytes(stateName))),
            ("n0", number.Length == 16 ? BitConverter.ToInt64(number, 0) : 0L),
            ("n1", number.Length > 0 ? BitConverter.ToInt64(number, number.Length - 8) : 0L),
            ("key", text),
            ("key_hash", (int)StableHash.ComputeHash(hashed)),
        ];
    }

    // A key that looks like a GUID or a number is stored by its value, followed by its extension.
    private static (byte[] Number, string Text) Split(GrainId grainId)
    {
        if (grainId.TryGetGuidKey(out var guid, out var extension))
            return (guid.ToByteArray(), extension ?? "");
        if (grainId.TryGetIntegerKey(out var integer, out extension))
            return (BitConverter.GetBytes(integer), extension ?? "");

        return ([], grainId.Key.ToString());
    }
}
