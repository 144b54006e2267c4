using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace OrleansMl.Updates.Secure;

/// <summary>The statements that devices sign in active mode. They are bound to the group, so signatures cannot be replayed in another round.</summary>
internal static class SecureStatements
{
    /// <summary>Builds the statement over a device's public keys.</summary>
    public static byte[] Keys(ReadOnlySpan<byte> context, ReadOnlySpan<byte> keys) =>
        [.. "oml secure keys 1"u8, .. context, .. keys];

    /// <summary>Builds the statement over the set of devices whose updates arrived.</summary>
    public static byte[] Survivors(ReadOnlySpan<byte> context, ReadOnlySpan<long> devices) =>
        [
            .. "oml secure survivors 1"u8,
            .. context,
            .. SHA256.HashData(MemoryMarshal.AsBytes(devices)),
        ];
}
